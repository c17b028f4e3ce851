import type { ResultOf, Session } from '@gregor/admin'
import { requiredReplicas } from '@gregor/admin/moves'
import { type TierReports, tierSizes } from '@gregor/admin/tier'
import { type describeTopic, describeTopics } from '@gregor/admin/topics'
import { count, printable, sizeText } from '@gregor/base/format'
import { moveText } from '../../format/move-text.ts'
import { list, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function describe(session: Session, names: readonly string[]): Promise<Report> {
  const topics = await describeTopics(session, names)
  return { json: { topics }, text: topics.map(topicText).join('\n\n') }
}

function topicText(topic: ResultOf<typeof describeTopic>): string {
  const first = topic.partitions[0]
  const move = topic.moves.find(({ partition }) => partition === first?.partition)
  const replicas = requiredReplicas(first?.replicas ?? [], move)
  const moves = topic.moves.map((moving) => `\n${moveText(moving)}`).join('')
  const configs = topic.configs.map(({ name, value }) => `${name}=${printable(value ?? '(hidden)')}`).join(' ')
  const tier = topic.tier === null ? '' : `\ntiered: ${sizesText(topic.tier, topic.partitions.length)}`
  const mirror =
    topic.mirror === undefined ? '' : `\nread-only mirror of link ${topic.mirror.link}: ${topic.mirror.state}`
  return `${topic.name} (id ${topic.id}), ${count(topic.partitions.length, 'partition')}, ${count(replicas, 'replica')}${mirror}
configs: ${configs || 'all defaults'}${tier}
size: ${totalText(topic.partitions)}
${table(
  ['partition', 'leader', 'epoch', 'replicas', 'isr', 'elr', 'offline', 'start', 'end', 'size'],
  topic.partitions.map(({ partition, leader, leaderEpoch, replicas: all, isr, elr, offline, ...extent }) => [
    partition,
    leader < 0 ? 'none' : String(leader),
    leaderEpoch,
    list(all),
    list(isr),
    list(elr ?? []),
    list(offline),
    extent.startOffset,
    extent.endOffset,
    extent.sizeBytes === null ? null : sizeText(extent.sizeBytes)
  ])
)}${moves}`
}

export function totalText(partitions: readonly { readonly sizeBytes: number | null }[]): string {
  const sizes = partitions.flatMap(({ sizeBytes }) => sizeBytes ?? [])
  if (sizes.length === 0) return 'unknown (no leader responded, or the user lacks Describe on the cluster)'
  const total = `${sizeText(sizes.reduce((sum, bytes) => sum + bytes, 0))} on the leaders`
  const missing = partitions.length - sizes.length
  return missing === 0 ? total : `at least ${total} (unknown for ${count(missing, 'partition')})`
}

export function sizesText({ partitions, missing }: TierReports, partitionCount: number): string {
  const why = missing[0] ?? 'a partition has no leader'
  if (partitions.length === 0) return `sizes are unknown: ${why}`
  const { localBytes, remoteBytes, toUploadBytes } = tierSizes(partitions)
  const remote = remoteBytes === null ? 'the bucket has not been listed yet' : `${sizeText(remoteBytes)} in the bucket`
  const part = partitions.length < partitionCount ? ` (of ${count(partitions.length, 'partition')} only: ${why})` : ''
  return `${sizeText(localBytes)} on the leaders, ${remote}, ${sizeText(toUploadBytes)} to upload${part}`
}
