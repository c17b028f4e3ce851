import { duration } from '@gregor/base/format'
import type { Connection, TopicPartition } from '@gregor/client'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { groupText } from './group-text.ts'
import { lagOf, totalLag } from './lag.ts'
import { type ShareOffset, shareOffsets } from './share-offsets.ts'
import type { GroupMember, GroupState } from './state.ts'

export interface SharePartitionLag extends Omit<ShareOffset, 'errorCode'> {
  readonly endOffset: number | null
  /** The age of the oldest record that is not done; 0 without a lag, null when it is unknown. */
  readonly lagSeconds: number | null
}

/** Adds the ends of the partitions, and how long their oldest records have waited. */
export async function shareLagOf(
  { cluster, clock }: Pick<Session, 'cluster' | 'clock'>,
  offsets: readonly ShareOffset[]
): Promise<SharePartitionLag[]> {
  // No record is read where none waits.
  const from = offsets.map((at) => ({ ...at, offset: at.lag === 0 ? Infinity : (at.startOffset ?? Infinity) }))
  const lags = await lagOf(cluster, clock, from)
  return offsets.map(({ topic, partition, startOffset, lag }, index) => {
    const { endOffset, lagSeconds } = lags[index]!
    return { topic, partition, startOffset, endOffset, lag, lagSeconds: startOffset === null ? null : lagSeconds }
  })
}

/** Several members may have the same partition. */
export const membersAt = (members: readonly GroupMember[], { topic, partition }: TopicPartition): GroupMember[] =>
  members.filter(({ assignment }) => assignment.some((of) => of.topic === topic && of.partitions.includes(partition)))

export async function describeShareGroup(
  session: Session,
  coordinator: Connection,
  state: GroupState
): Promise<Report> {
  const lags = await shareLagOf(session, await shareOffsets(coordinator, state.id))
  const partitions = lags.map((lag) => ({ ...lag, members: membersAt(state.members, lag).map(({ id }) => id) }))
  const rows = partitions.map(({ topic, partition, startOffset, endOffset, lag, lagSeconds, members }) => [
    topic,
    partition,
    startOffset,
    endOffset,
    lag,
    lagSeconds === null ? null : duration(lagSeconds * 1000),
    members.length
  ])
  const group = { ...state, partitions, totalLag: totalLag(partitions) }
  return {
    json: group,
    text: groupText(group, table(['topic', 'partition', 'start', 'end', 'lag', 'behind by', 'members'], rows))
  }
}
