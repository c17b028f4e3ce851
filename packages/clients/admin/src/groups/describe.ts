import { byPlace, partitionText } from '@gregor/client'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { committedOffsets } from './committed.ts'
import { describeShareOffsets, membersAt, sharePartitionFields } from './describe-share.ts'
import { type PartitionLag, partitionLagFields, partitionLags, totalLag } from './lag.ts'
import { withLagSeconds } from './lag-seconds.ts'
import { shareOffsets } from './share-offsets.ts'
import { type GroupMember, groupState, groupStateFields } from './state.ts'

const consumerPartition = s.object({
  ...partitionLagFields,
  committedOffset: s.nullable(s.integer()),
  member: s.nullable(s.string('The member that the partition is assigned to.'))
})

type DescribedPartition = s.Infer<typeof consumerPartition>

const sharePartition = s.object({ ...sharePartitionFields, members: s.array(s.string()) })

const groupOf = <const Type extends string, Partition>(types: readonly Type[], partition: s.Schema<Partition>) =>
  s.object({ ...groupStateFields, type: s.oneOf(types), partitions: s.array(partition), totalLag: s.integer() })

export const describeGroup = operation({
  name: 'groups describe',
  summary:
    'Describes the members, assignments and lag of a group. To see the lag in seconds, the caller also needs Read on the topic.',
  route: 'GET /groups/{group}',
  permission: { group: 'Describe', topic: 'Describe' },
  input: s.object({ group: s.string('The group id.') }),
  result: s.union([groupOf(['classic', 'consumer'], consumerPartition), groupOf(['share'], sharePartition)]),
  async run(session, { group }) {
    const { cluster, pause } = session
    const coordinator = await cluster.coordinator(group, pause)
    const state = await groupState(coordinator, group)
    const { type, members } = state
    if (type === 'share') {
      const lags = await describeShareOffsets(session, await shareOffsets(coordinator, group))
      const partitions = lags.map((lag) => ({ ...lag, members: membersAt(members, lag).map(({ id }) => id) }))
      return { ...state, type, partitions, totalLag: totalLag(lags) }
    }
    const committed = await committedOffsets(coordinator, group)
    const [lags = []] = await withLagSeconds(session, [await partitionLags(cluster, committed)])
    return { ...state, type, partitions: withMembers(lags, members), totalLag: totalLag(lags) }
  }
})

const withoutOffset = { committedOffset: null, endOffset: null, stableOffset: null, lag: null, lagSeconds: null }

export function withMembers(lags: readonly PartitionLag[], members: readonly GroupMember[]): DescribedPartition[] {
  const described = new Map<string, DescribedPartition>(
    lags.map((lag) => [partitionText(lag), { ...lag, member: null }])
  )
  for (const { id, assignment } of members)
    for (const { topic, partitions } of assignment)
      for (const partition of partitions) {
        const name = partitionText({ topic, partition })
        described.set(name, { topic, partition, ...withoutOffset, ...described.get(name), member: id })
      }
  return [...described.values()].toSorted(byPlace)
}
