import { groupBy } from '@gregor/base'
import {
  byPlace,
  type Cluster,
  type CommittedOffset,
  partitionText,
  type TopicPartition,
  unlessFailed,
  without
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { offsetsByPartition } from './committed.ts'
import { type GroupPosition, lagAt, type PartitionLag } from './lag.ts'
import { type LogEnds, logEnds } from './log-ends.ts'
import { mapInSlices } from './map-in-slices.ts'
import type { Subscription } from './subscriptions.ts'

export interface ConsumerGroup extends Subscription {
  readonly id: string
  /** Groups with the same coordinator can share a request. */
  readonly coordinator?: number
  readonly committed: readonly CommittedOffset[]
}

/** Limits the work for one request, because each group can cause requests to the partition leaders. */
export const STARTS_GROUPS_MAX = 20

/** Omits the groups that the coordinator of `group` does not have. */
export const describeStarts = nodeOperation({
  name: 'member starts',
  summary: "Returns the offsets at which a group's members started in partitions that have no committed offset.",
  route: 'GET /private/member-starts',
  isNew: true,
  runsOn: 'coordinator',
  timeoutMs: 2000,
  permission: { group: 'Describe' },
  input: s.object({ group: s.string(), others: s.optional(s.array(s.string())) }),
  result: s.object({
    groups: s.array(
      s.object({ group: s.string(), starts: s.array(s.object({ ...s.partitionFields, offset: s.integer() })) })
    )
  })
})

/**
 * Returns each group's lag for every partition where the group has an offset or is expected to consume. `ends` covers
 * all of these partitions.
 */
export async function consumerLags(
  session: Session,
  groups: readonly ConsumerGroup[]
): Promise<{ lags: PartitionLag[][]; ends: LogEnds }> {
  const partitionCounts = await partitionCountsOf(session.cluster, groups.flatMap(topicsToRead))
  const distinct = new Map<string, TopicPartition>()
  const positions = await mapInSlices(session, groups, (group) => {
    const own = positionsOf(group, partitionCounts)
    for (const position of own) distinct.set(partitionText(position), position)
    return own
  })
  const ends = await logEnds(session.cluster, [...distinct.values()])
  const lags = await mapInSlices(session, positions, (own) => own.map((position) => lagAt(position, ends)))
  const unplaced = groups.filter(({ topics }, index) => topics && lags[index]!.some((lag) => lag.isUpperBound))
  const byCoordinator = [...groupBy(unplaced, ({ coordinator }) => coordinator).values()]
  const found = new Map((await Promise.all(byCoordinator.map((own) => memberStarts(session, own)))).flat())
  for (const [index, { id }] of groups.entries()) {
    const starts = found.get(id)
    if (starts)
      lags[index] = positions[index]!.map((at) => lagAt({ ...at, startedAt: starts.get(partitionText(at)) }, ends))
  }
  return { lags, ends }
}

/**
 * Returns no topics if the consumers assign partitions manually, because they may read only some partitions of a topic.
 */
const topicsToRead = ({ topics, subscribes, committed }: ConsumerGroup): string[] =>
  subscribes ? [...(topics ?? new Set(committed.map(({ topic }) => topic)))] : []

function positionsOf(group: ConsumerGroup, partitionCounts: ReadonlyMap<string, number>): GroupPosition[] {
  const { committed, topics } = group
  const expected = topicsToRead(group).flatMap((topic) =>
    Array.from({ length: partitionCounts.get(topic) ?? 0 }, (_, partition) => ({ topic, partition }))
  )
  return [
    ...committed.map(({ topic, partition, offset }) => {
      return { topic, partition, committedOffset: offset, isUnsubscribed: topics?.has(topic) === false }
    }),
    ...without(expected, committed).map((place) => ({ ...place, committedOffset: null }))
  ].sort(byPlace)
}

/** Omits topics that do not exist or that the caller may not describe. */
async function partitionCountsOf(cluster: Cluster, names: readonly string[]): Promise<Map<string, number>> {
  if (names.length === 0) return new Map()
  const { topics } = await cluster.metadata([...new Set(names)])
  const visible = topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE)
  return new Map(visible.map(({ name, partitions }) => [name ?? '', partitions.length]))
}

/** Asks one coordinator where the members of its groups started. Groups are omitted if no admin port can be used. */
async function memberStarts(session: Session, groups: readonly ConsumerGroup[]) {
  const found = []
  const ids = groups.map(({ id }) => id)
  while (ids.length > 0) {
    const [group, ...others] = ids.splice(0, STARTS_GROUPS_MAX)
    const result = await unlessFailed(describeStarts.run(session, { group: group!, others }))
    if (result === undefined) break
    found.push(...result.groups)
  }
  return found.map(({ group, starts }) => [group, offsetsByPartition(starts)] as const)
}
