import { duration } from '@gregor/base/format'
import { byPlace, partitionText } from '@gregor/client'
import type { Session } from '../session.ts'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'
import { committedOffsets } from './committed.ts'
import { describeShareGroup } from './describe-share.ts'
import { type PartitionLag, lagOf, totalLag } from './lag.ts'
import { groupText } from './group-text.ts'
import { type GroupMember, groupState } from './state.ts'

/** A partition with a committed offset or an assigned member. */
interface DescribedPartition extends Omit<PartitionLag, 'committedOffset'> {
  readonly committedOffset: number | null
  /** The member to which it is assigned. */
  readonly member: string | null
}

/** `gregor groups describe GROUP...`. */
export async function describeGroups(session: Session, ids: readonly string[]): Promise<Report> {
  const groups: Report[] = []
  for (const id of new Set(ids)) groups.push(await describeGroup(session, id))
  return { json: { groups: groups.map(({ json }) => json) }, text: groups.map(({ text }) => text).join('\n\n') }
}

async function describeGroup(session: Session, id: string): Promise<Report> {
  const { cluster, clock, pause } = session
  const coordinator = await cluster.coordinator(id, pause)
  const state = await groupState(coordinator, id)
  if (state.type === 'share') return describeShareGroup(session, coordinator, state)
  const lags = await lagOf(cluster, clock, await committedOffsets(coordinator, id))
  const partitions = withMembers(lags, state.members)
  const group = { ...state, partitions, totalLag: totalLag(lags) }
  return { json: group, text: groupText(group, partitionsTable(partitions)) }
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
  return [...described.values()].toSorted(byPlace)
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
