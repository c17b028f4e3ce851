import { sizeText } from '@gregor/base'
import { count } from '@gregor/base/format'
import type { TopicConfigValues } from '@gregor/config'
import type { ConfigEffect } from './responses.ts'

export interface PartitionFacts {
  readonly replicas: number
  readonly inSync: number
  /** Each measurement is undefined if it could not be obtained. */
  readonly bytes: number | undefined
  readonly records: number | undefined
  /** Records that are older than the new `retention.ms`. */
  readonly expired: number | undefined
}

export interface TopicChange {
  readonly before: TopicConfigValues
  readonly after: TopicConfigValues
  readonly partitions: readonly PartitionFacts[]
  /** How often the broker checks for segments to delete. */
  readonly checkEveryMs: number
}

const harm = (text: string): ConfigEffect => ({ text, isHarmful: true })
const remark = (text: string): ConfigEffect => ({ text, isHarmful: false })

export function effectsOf(change: TopicChange): ConfigEffect[] {
  return [retention, tier, compaction, inSyncReplicas, inSyncSites, durability, batchSize].flatMap(
    (effect) => effect(change) ?? []
  )
}

function retention({ before, after, partitions, checkEveryMs }: TopicChange): ConfigEffect | undefined {
  const deletes = (config: TopicConfigValues): boolean => config['cleanup.policy'].includes('delete')
  const hasNewLimit =
    before['retention.ms'] !== after['retention.ms'] || before['retention.bytes'] !== after['retention.bytes']
  if (!deletes(after))
    return hasNewLimit ? remark('This change has no effect until cleanup.policy includes delete.') : undefined
  if (deletes(before) && !hasNewLimit) return undefined
  const shares = partitions.map((partition) => lostShare(partition, after['retention.bytes']))
  const soon = `within ${Math.ceil(checkEveryMs / 60_000)} min. Undoing the change does not bring them back.`
  if (shares.includes(undefined))
    return harm(`Some partitions could not be measured. This change may delete records ${soon}`)
  const lost = (figure: 'bytes' | 'records'): number =>
    Math.round(partitions.reduce((sum, partition, index) => sum + (partition[figure] ?? 0) * shares[index]!, 0))
  if (lost('records') === 0) return remark('This change deletes no records now.')
  const size = lost('bytes') > 0 ? ` (about ${sizeText(lost('bytes'))})` : ''
  // The count is an upper bound, because only whole segments are deleted.
  return harm(`This change deletes up to ${count(lost('records'), 'record')}${size} ${soon}`)
}

function lostShare({ bytes, records, expired }: PartitionFacts, bytesMax: number): number | undefined {
  if (records === 0) return 0
  if (records === undefined || expired === undefined) return undefined
  if (bytesMax < 0) return expired / records
  return bytes === undefined ? undefined : Math.max(expired / records, bytes > bytesMax ? 1 - bytesMax / bytes : 0)
}

function tier({ before, after }: TopicChange): ConfigEffect | undefined {
  if (!before['remote.storage.enable'] || after['remote.storage.enable']) return undefined
  return harm(
    'This change deletes the records that are stored only in the bucket. Undoing it does not bring them back.'
  )
}

function compaction({ before, after }: TopicChange): ConfigEffect | undefined {
  if (before['cleanup.policy'].includes('compact') || !after['cleanup.policy'].includes('compact')) return undefined
  return harm('Compaction deletes all but the newest record of each key. New records without a key are rejected.')
}

function inSyncReplicas({ before, after, partitions }: TopicChange): ConfigEffect | undefined {
  const least = after['min.insync.replicas']
  if (least === before['min.insync.replicas']) return undefined
  const refusing = partitions.filter(({ inSync, replicas }) => inSync < Math.min(least, replicas)).length
  if (refusing > 0)
    return harm(`${count(refusing, 'partition')} will reject writes with acks=all: too few replicas are in sync.`)
  if (least === 1) return harm('A record may be acknowledged even though it is stored on only one broker.')
  const isTight = partitions.some(({ inSync }) => inSync <= least)
  return isTight ? harm('Writes with acks=all are rejected as soon as one replica is unavailable.') : undefined
}

function inSyncSites({ before, after }: TopicChange): ConfigEffect | undefined {
  const [was, least] = [before['min.insync.racks'], after['min.insync.racks']]
  if (least > was) return harm(`Writes with acks=all are rejected while fewer than ${least} sites are in sync.`)
  return least === 1 && was > 1 ? harm('If a site is lost, acknowledged records may be lost too.') : undefined
}

function durability({ before, after }: TopicChange): ConfigEffect | undefined {
  if (after['unclean.leader.election.enable'] && !before['unclean.leader.election.enable']) {
    return harm('An out-of-sync replica may become leader. Any records that it has not replicated are then lost.')
  }
  if (after['flush.before.ack'] || !before['flush.before.ack']) return undefined
  return harm('Acknowledged records may be lost if all their replicas lose power.')
}

function batchSize({ before, after }: TopicChange): ConfigEffect | undefined {
  const bytesMax = after['max.message.bytes']
  return bytesMax < before['max.message.bytes']
    ? harm(`Batches larger than ${sizeText(bytesMax)} are rejected.`)
    : undefined
}
