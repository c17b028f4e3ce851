import type { PartitionLag } from '@gregor/admin/groups'
import type { GroupRow } from './answers.ts'

export interface GroupPartitionLag extends PartitionLag {
  /** Of the lag of a share group, the records that wait for their time. */
  readonly scheduled?: number
}

export interface LagTotal {
  readonly partitions: readonly GroupPartitionLag[]
  /** The sum over the partitions; null when it is known of none. */
  readonly lag: number | null
  /** That of the worst partition. */
  readonly lagSeconds: number | null
  /** Null when no partition is behind. */
  readonly worst: PartitionLag | null
}

type Lag = Pick<PartitionLag, 'lag' | 'lagSeconds'>

export const worstFirst = (a: Lag, b: Lag): number =>
  (b.lagSeconds ?? 0) - (a.lagSeconds ?? 0) || (b.lag ?? 0) - (a.lag ?? 0)

const isLate = ({ lagSeconds }: Lag): boolean => (lagSeconds ?? 0) >= 60

/** Groups that keep up count as equal, so that their rows do not change places at each look. */
export const lateFirst = (a: Lag, b: Lag): number => (isLate(a) || isLate(b) ? worstFirst(a, b) : 0)

export function lagTotal(partitions: readonly GroupPartitionLag[]): LagTotal {
  const known = partitions.filter(({ lag }) => lag !== null).sort(worstFirst)
  const [first] = known
  if (first === undefined) return { partitions, lag: null, lagSeconds: null, worst: null }
  const lag = known.reduce((sum, partition) => sum + partition.lag!, 0)
  return { partitions, lag, lagSeconds: first.lagSeconds, worst: lag > 0 ? first : null }
}

export const scheduledIn = (partitions: readonly GroupPartitionLag[]): number =>
  partitions.reduce((sum, { scheduled = 0 }) => sum + scheduled, 0)

export const digits = (value: number | null): string | null => (value === null ? null : String(value))

export function groupRow({
  id,
  state,
  type,
  partitions,
  lag,
  lagSeconds
}: Pick<GroupRow, 'id' | 'state' | 'type'> & LagTotal): GroupRow {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const isPartial = partitions.some((partition) => partition.lagSeconds === null)
  const scheduled = type === 'share' ? scheduledIn(partitions) : null
  return { id, state, type, topics, lag: digits(lag), lagSeconds, isPartial, scheduled }
}
