import { partitionText } from '../../client/partitions.ts'
import type { Session } from '../../session.ts'
import { count, list, table } from '../../format/table.ts'
import { duration } from '../../format/units.ts'
import type { Report } from '../../report.ts'
import { committedOffsets } from './committed.ts'
import { type PartitionLag, lagOf } from './lag.ts'
import { type GroupMember, type GroupState, groupState } from './state.ts'

/** A partition with a committed offset or an assigned member. */
interface DescribedPartition extends Omit<PartitionLag, 'committedOffset'> {
  readonly committedOffset: number | null
  /** The member to which it is assigned. */
  readonly member: string | null
}

type DescribedGroup = GroupState & {
  readonly partitions: readonly DescribedPartition[]
  readonly totalLag: number
}

/** `gregor groups describe GROUP...`. */
export async function describeGroups(session: Session, ids: readonly string[]): Promise<Report> {
  const groups: DescribedGroup[] = []
  for (const id of new Set(ids)) groups.push(await describeGroup(session, id))
  return { json: { groups }, text: groups.map(groupText).join('\n\n') }
}

async function describeGroup({ cluster, clock, pause }: Session, id: string): Promise<DescribedGroup> {
  const coordinator = await cluster.coordinator(id, pause)
  const state = await groupState(coordinator, id)
  const lags = await lagOf(cluster, clock, await committedOffsets(coordinator, id))
  const partitions = withMembers(lags, state.members)
  return { ...state, partitions, totalLag: lags.reduce((sum, { lag }) => sum + (lag ?? 0), 0) }
}

const withoutOffset = { committedOffset: null, endOffset: null, stableOffset: null, lag: null, lagSeconds: null }

/** The partitions in which a group has an offset or a member, in order. */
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
  return [...described.values()].toSorted((a, b) =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1
  )
}

function groupText(group: DescribedGroup): string {
  const { id, state, type, protocol, members, partitions, totalLag } = group
  const parts = [
    `${id}: ${state}, ${type}${protocol === '' ? '' : `, ${protocol}`}, ${count(members.length, 'member')}, lag ${totalLag}`
  ]
  if (members.length > 0) parts.push(membersTable(members))
  if (partitions.length > 0) parts.push(partitionsTable(partitions))
  return parts.join('\n\n')
}

function membersTable(members: readonly GroupMember[]): string {
  return table(
    ['member', 'client', 'host', 'has'],
    members.map(({ id, clientId, host, assignment }) => [
      id,
      clientId,
      host,
      assignment.map(({ topic, partitions }) => `${topic}:${list(partitions)}`).join(' ')
    ])
  )
}

/** While a transaction is open, the last stable offset counts as the end. */
function partitionsTable(partitions: readonly DescribedPartition[]): string {
  return table(
    ['topic', 'partition', 'committed', 'end', 'lag', 'behind by', 'member'],
    partitions.map(({ topic, partition, committedOffset, endOffset, stableOffset, lag, lagSeconds, member }) => [
      topic,
      partition,
      committedOffset,
      stableOffset === endOffset ? endOffset : `${endOffset ?? '-'} (stable ${stableOffset ?? '-'})`,
      lag,
      lagSeconds === null ? null : duration(lagSeconds * 1000),
      member
    ])
  )
}
