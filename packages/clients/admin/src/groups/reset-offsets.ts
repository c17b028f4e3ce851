import { type Cluster, InvalidInputError, KafkaError, type TopicPartition } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { parseSearchTime } from '../time.ts'
import { commitOffsets, committedOffsets } from './committed.ts'
import { type OffsetTarget, offsetChanges } from './offset-target.ts'
import { alterShareOffsets, shareOffsets, startsIn } from './share-offsets.ts'
import { findShareGroup } from './state.ts'

export interface ResetOptions {
  readonly topic?: readonly string[]
  readonly allTopics?: true
  readonly toEarliest?: true
  readonly toLatest?: true
  readonly toOffset?: number
  readonly toDatetime?: string
  readonly shiftBy?: number
  readonly fromGroup?: string
  readonly share?: true
  readonly execute?: true
}

/** `gregor groups reset-offsets GROUP`. Creates a group that does not exist, like a consumer's first commit. */
export async function resetOffsets(session: Session, group: string, options: ResetOptions): Promise<Report> {
  const target = targetOf(options)
  if ((options.topic === undefined) === (options.allTopics === undefined))
    throw new InvalidInputError('name the partitions with --topic or --all-topics')
  const { cluster, pause } = session
  const coordinator = await cluster.coordinator(group, pause)
  const isShare = options.share === true || (await findShareGroup(coordinator, group)) !== undefined
  const committed = isShare
    ? startsIn(await shareOffsets(coordinator, group))
    : await committedOffsets(coordinator, group)
  const partitions = options.topic && (await namedPartitions(cluster, options.topic))
  const planned = await offsetChanges(session, { target, committed, partitions })
  if (planned.length === 0) {
    const next = target.kind === 'shift' ? ' to shift' : '; name a topic with --topic'
    throw new KafkaError(`group ${group} has no committed offsets${next}`)
  }
  const changes = planned.map(({ topic, partition, from, to }) => ({ topic, partition, from, to }))
  const executed = options.execute === true
  const offsets = changes.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
  if (executed) await (isShare ? alterShareOffsets : commitOffsets)(coordinator, group, offsets)
  const rows = changes.map(({ topic, partition, from, to }) => [topic, partition, from, to])
  const note = executed
    ? `Group ${group} will continue from there.`
    : 'Nothing was changed: add --execute to commit the offsets.'
  const warning = isShare ? '\nA share group delivers all records from there on, even those that were done.' : ''
  return {
    json: { group, executed, partitions: changes },
    text: `${table(['topic', 'partition', 'from', 'to'], rows)}\n${note}${warning}`
  }
}

function targetOf({ toEarliest, toLatest, toOffset, toDatetime, shiftBy, fromGroup }: ResetOptions): OffsetTarget {
  const targets: OffsetTarget[] = []
  if (toEarliest) targets.push({ kind: 'earliest' })
  if (toLatest) targets.push({ kind: 'latest' })
  if (toOffset !== undefined) targets.push({ kind: 'offset', offset: toOffset })
  if (toDatetime !== undefined) targets.push({ kind: 'time', timestampMs: parseSearchTime(toDatetime) })
  if (shiftBy !== undefined) targets.push({ kind: 'shift', by: shiftBy })
  if (fromGroup !== undefined) targets.push({ kind: 'group', group: fromGroup })
  if (targets.length !== 1)
    throw new InvalidInputError(
      'name the new position with one of --to-earliest, --to-latest, --to-offset, --to-datetime, --shift-by, --from-group'
    )
  return targets[0]!
}

/** `topic` or `topic:0,1`. */
export async function namedPartitions(cluster: Cluster, positions: readonly string[]): Promise<TopicPartition[]> {
  const found = new Map<string, TopicPartition>()
  for (const position of positions) {
    const match = /^([^:]+)(?::(\d+(?:,\d+)*))?$/.exec(position)
    if (match === null) throw new InvalidInputError(`--topic ${position}: expected topic, or topic:0,1,..`)
    const name = match[1]!
    const all = (await cluster.topic(name)).partitions
      .map(({ partitionIndex }) => partitionIndex)
      .toSorted((a, b) => a - b)
    const wanted = match[2]?.split(',').map(Number) ?? all
    const missing = wanted.find((partition) => !all.includes(partition))
    if (missing !== undefined)
      throw new KafkaError(`topic ${name} has no partition ${missing}; it has ${all.length}, from 0`, {
        code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      })
    for (const partition of wanted) found.set(`${name}-${partition}`, { topic: name, partition })
  }
  return [...found.values()]
}
