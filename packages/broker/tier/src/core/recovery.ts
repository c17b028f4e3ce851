import { groupBy, type LeaderEpoch, Offset } from '@gregor/base'
import type { LogPrefix } from '@gregor/log'
import type { ConfigTexts, TopicManifest } from '@gregor/metadata'
import type { History, Link } from './chain.ts'
import type { TierObject } from './object-keys.ts'

const DAY_MS = 86_400_000

const lastOf = (objects: readonly TierObject[]): TierObject =>
  objects.reduce((best, one) => ((one.lastEpoch - best.lastEpoch || one.endOffset - best.endOffset) > 0 ? one : best))

/**
 * Returns the last object that the most recent leader uploaded. After an unclean election, an earlier leader may have
 * uploaded higher offsets. Those offsets are ignored. An object of unknown origin may belong to a discarded history.
 * It may extend this cluster's own objects only if it starts exactly where the previous object ends.
 */
export function newestOf(own: readonly TierObject[], unknown: readonly TierObject[]): TierObject {
  if (own.length === 0) return lastOf(unknown)
  const byBase = groupBy(unknown, ({ baseOffset }) => baseOffset)
  for (let newest = lastOf(own); ;) {
    const { endOffset, lastEpoch, maxTimestampMs } = newest
    const next = byBase
      .get(endOffset)
      ?.filter((one) => one.lastEpoch >= lastEpoch && one.maxTimestampMs >= maxTimestampMs)
    if (next === undefined || next.length === 0) return newest
    newest = lastOf(next)
  }
}

/** Builds the history of a log that ends with the given object. The history includes only epochs that have records. */
export function historyOf({ epochs, endOffset }: Pick<LogPrefix, 'epochs' | 'endOffset'>): History {
  return {
    nextEpoch: (after) => epochs.find(({ epoch }) => epoch > after),
    endOffsetForEpoch: (wanted: LeaderEpoch) => {
      const at = epochs.findIndex(({ epoch }) => epoch === wanted)
      return at === -1 ? undefined : { epoch: wanted, endOffset: epochs[at + 1]?.startOffset ?? endOffset }
    },
    logStartOffset: epochs[0]?.startOffset ?? Offset(0)
  }
}

/** A range of missing offsets between two objects. `endOffset` is exclusive. */
export interface Gap {
  readonly startOffset: number
  readonly endOffset: number
}

export function gapsOf(chain: readonly Link[]): Gap[] {
  return chain
    .slice(1)
    .map(({ fromOffset }, at) => ({ startOffset: chain[at]!.endOffset, endOffset: fromOffset }))
    .filter(({ startOffset, endOffset }) => startOffset < endOffset)
}

/**
 * Returns the configs for a restored topic, and a description of each adjustment made to them. The configs are adjusted
 * so that retention does not delete anything immediately. `inherited` contains the current broker defaults, and
 * `oldestAgeMs` is the age of the topic's oldest object.
 */
export function configsToRestore(
  manifest: TopicManifest,
  { inherited, oldestAgeMs }: { readonly inherited: ConfigTexts; readonly oldestAgeMs: number }
): { readonly configs: ConfigTexts; readonly changes: readonly string[] } {
  const pinned = Object.entries(manifest.inherited).filter(([key, value]) => inherited[key] !== value)
  const configs = { ...Object.fromEntries(pinned), ...manifest.configs }
  const changes = pinned.map(
    ([key, value]) =>
      `${key}=${value} is set explicitly on the topic, because the topic previously inherited that value as the broker default.`
  )
  const before = { ...manifest.inherited, ...manifest.configs }
  const retentionMs = Number(before['retention.ms'])
  if (before['cleanup.policy'] === '' || retentionMs < 0 || oldestAgeMs <= retentionMs) return { configs, changes }
  const days = Math.ceil(oldestAgeMs / DAY_MS) + 1
  configs['retention.ms'] = String(days * DAY_MS)
  if (configs['remote.log.copy.disable'] === 'true') configs['local.retention.ms'] = '-2'
  const raised =
    `retention.ms is raised to ${days} days, because the topic's oldest records would otherwise be deleted immediately. ` +
    `To revert: gregor topics alter ${manifest.name} -c retention.ms=${retentionMs}`
  return { configs, changes: [...changes, raised] }
}
