import { type Connection, partitionText } from '@gregor/client'
import { finding, remark } from '../health/finding.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { committedOffsets } from './committed.ts'
import { withCoordinator } from './coordinator.ts'
import { describeShareOffsets, membersAt, sharePartitionFields } from './describe-share.ts'
import { type PartitionLag, partitionLagFields, subscribed, totalLag } from './lag.ts'
import { withLagSeconds } from './lag-seconds.ts'
import { consumerLags } from './positions.ts'
import { shareOffsets } from './share-offsets.ts'
import { type GroupMember, type GroupState, groupState, groupStateFields } from './state.ts'
import { streamsWithLag, withTaskLags } from './streams.ts'
import { streamsFindings } from './streams-findings.ts'

const consumerPartition = s.object({
  ...partitionLagFields,
  member: s.nullable(s.string('The member that the partition is assigned to.'))
})

type DescribedPartition = s.Infer<typeof consumerPartition>

const sharePartition = s.object({ ...sharePartitionFields, members: s.array(s.string()) })

const groupFields = <const Type extends string, Partition>(types: readonly Type[], partition: s.Schema<Partition>) => ({
  ...groupStateFields,
  type: s.oneOf(types),
  partitions: s.array(partition),
  totalLag: s.integer('The sum of the known lags.'),
  isComplete: s.boolean('False if the lag of a partition is unknown, in which case `totalLag` may be too small.'),
  isUpperBound: s.optional(
    s.boolean('`totalLag` includes a partition in which the position of the group is unknown, so it may be too large.')
  )
})

export const describeGroup = operation({
  name: 'groups describe',
  summary:
    'Describes the members, assignments and lag of a group, and the tasks of a streams group. To see the lag in seconds, the caller also needs Read on the topic.',
  route: 'GET /groups/{group}',
  permission: { group: 'Describe', topic: 'Describe' },
  input: s.object({ group: s.string('The group id.') }),
  result: s.union([
    s.object({
      ...groupFields(['classic', 'consumer', 'streams'], consumerPartition),
      streams: s.optional(streamsWithLag),
      findings: s.optional(
        s.array(
          finding,
          'Findings for a streams group, such as the reason why it is not ready or a lack of standby tasks.'
        )
      )
    }),
    s.object(groupFields(['share'], sharePartition))
  ]),
  run: (session, { group }) =>
    withCoordinator(session, group, async (coordinator) => {
      const found = await groupState(coordinator, group)
      const { subscription: _, streams, ...state } = found
      const { type, members } = state
      if (type === 'share') {
        const lags = await describeShareOffsets(session, await shareOffsets(coordinator, group))
        const partitions = lags.map((lag) => ({ ...lag, members: membersAt(members, lag).map(({ id }) => id) }))
        return { ...state, type, partitions, totalLag: totalLag(lags), isComplete: lags.every(isKnownShareLag) }
      }
      const [lags = []] = await withLagSeconds(session, [(await lagsOfGroup(session, coordinator, found)).lags])
      const isComplete = subscribed(lags).every(({ lag }) => lag !== null)
      const bound = lags.some(({ isUpperBound }) => isUpperBound) && { isUpperBound: true }
      const ofStreams = streams && {
        streams: withTaskLags(streams, lags),
        findings: streamsFindings(found).map(({ title, detail, todo }) => remark(`${title}: ${detail}`, todo))
      }
      const partitions = withMembers(lags, members)
      return { ...state, type, partitions, totalLag: totalLag(lags), isComplete, ...bound, ...ofStreams }
    })
})

/**
 * The lag is unknown for a partition that no member has fetched yet. That matters only if the partition has records.
 */
const isKnownShareLag = ({ lag, endOffset }: Pick<PartitionLag, 'lag' | 'endOffset'>): boolean =>
  lag !== null || endOffset === 0

/** Returns a group's lag in records. Not for share groups. */
export async function lagsOfGroup(session: Session, coordinator: Connection, { id, subscription }: GroupState) {
  const committed = await committedOffsets(coordinator, id)
  const group = { id, committed, subscribes: false, topics: undefined, ...subscription }
  const { lags, ends } = await consumerLags(session, [group])
  return { lags: lags[0]!, ends }
}

export function withMembers(lags: readonly PartitionLag[], members: readonly GroupMember[]): DescribedPartition[] {
  const owners = new Map<string, string>()
  for (const { id, assignment } of members)
    for (const { topic, partitions } of assignment)
      for (const partition of partitions) owners.set(partitionText({ topic, partition }), id)
  return lags.map((lag) => ({ ...lag, member: owners.get(partitionText(lag)) ?? null }))
}
