import { type LagSummary, type PartitionLag, subscribed, worstFirst } from '@gregor/admin/groups'
import type { GroupRow, LagBound } from './responses.ts'

export interface GroupPartitionLag extends PartitionLag {
  readonly scheduled?: number
}

type Lag = Pick<PartitionLag, 'lag' | 'lagSeconds'>

const isLate = ({ lagSeconds }: Lag): boolean => (lagSeconds ?? 0) >= 60

/** Groups that are keeping up are all treated as equal, so that their rows are not reordered on every refresh. */
export const lateFirst = (a: Lag, b: Lag): number => (isLate(a) || isLate(b) ? worstFirst(a, b) : 0)

export const scheduledIn = (partitions: readonly GroupPartitionLag[]): number =>
  partitions.reduce((sum, { scheduled = 0 }) => sum + scheduled, 0)

export const digits = (value: number | null): string | null => (value === null ? null : String(value))

export function boundOf(partitions: readonly PartitionLag[]): LagBound {
  const isUpperBound = partitions.some((partition) => partition.isUpperBound)
  if (subscribed(partitions).every(({ lag }) => lag !== null)) return isUpperBound ? 'upTo' : 'exact'
  return isUpperBound || partitions.every(({ lag }) => !lag) ? 'unknown' : 'atLeast'
}

export function groupRow(group: Pick<GroupRow, 'id' | 'state' | 'type'> & LagSummary<GroupPartitionLag>): GroupRow {
  const { id, state, type, lag, lagSeconds } = group
  const partitions = subscribed(group.partitions)
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const isPartial = partitions.some((partition) => partition.lagSeconds === null)
  const scheduled = type === 'share' ? scheduledIn(partitions) : null
  return { id, state, type, topics, lag: digits(lag), bound: boundOf(partitions), lagSeconds, isPartial, scheduled }
}
