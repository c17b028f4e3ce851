import type { GroupPartition, GroupRow, LagBound } from '@gregor/console-api/responses'
import {
  Badge,
  type Column,
  Count,
  countText,
  Dash,
  durationText,
  path,
  Status,
  TextLink,
  type Tone
} from '../../ui/index.ts'

const states: Readonly<Record<string, readonly [Tone, string]>> = {
  Stable: ['ok', 'Stable'],
  Empty: ['neutral', 'No members'],
  PreparingRebalance: ['info', 'Rebalancing'],
  CompletingRebalance: ['info', 'Rebalancing'],
  NotReady: ['warn', 'Not ready'],
  Assigning: ['info', 'Assigning'],
  Reconciling: ['info', 'Reconciling']
}

export function GroupState({ state }: { readonly state: string }) {
  const [tone, words] = states[state] ?? ['neutral', state]
  return <Status tone={tone}>{words}</Status>
}

interface LagProps {
  readonly lag: string | null
  readonly bound?: LagBound
  /** Set only for share groups. */
  readonly scheduled?: number | null
  readonly isUnsubscribed?: boolean
}

interface BehindProps extends LagProps {
  readonly lagSeconds: number | null
  readonly isPartial?: boolean
}

const unknown = <span class="muted">Unknown</span>
const qualifiers = { exact: '', atLeast: 'At least ', upTo: 'Up to ' }

export function Lag({ lag, bound = 'exact', scheduled }: LagProps) {
  if (bound === 'unknown') return unknown
  return (
    <>
      {qualifiers[bound]}
      <Count value={lag} /> {scheduled != null && scheduled > 0 && <small>{countText(scheduled)} scheduled</small>}
    </>
  )
}

/** Shows the age of the oldest unread record. In a share group, that is the oldest record waiting for a worker. */
export function Behind({ lag, bound, lagSeconds, isPartial = false, scheduled, isUnsubscribed = false }: BehindProps) {
  if (isUnsubscribed) return <span class="muted">Not subscribed</span>
  if (bound === 'unknown') return unknown
  if (lag === null) return <Dash />
  if (lagSeconds === null || (isPartial && (lagSeconds === 0 || bound === 'upTo'))) return unknown
  const brief = scheduled == null ? 'Under 1 s' : 'No backlog'
  if (lagSeconds === 0) return <span class="muted">{lag === '0' ? 'Up to date' : brief}</span>
  const qualifier = qualifiers[bound === 'upTo' ? bound : isPartial ? 'atLeast' : 'exact']
  return <>{`${qualifier}${durationText(lagSeconds * 1000)}`}</>
}

/** Returns whether the total lag of the given partitions is exact, an upper bound, or unknown. */
export function boundOf(
  partitions: readonly Pick<GroupPartition, 'lag' | 'isUpperBound' | 'isUnsubscribed'>[]
): LagBound {
  if (partitions.some(({ lag, isUnsubscribed }) => lag === null && !isUnsubscribed)) return 'unknown'
  return partitions.some(({ isUpperBound }) => isUpperBound) ? 'upTo' : 'exact'
}

export const groupColumns: readonly Column<GroupRow>[] = [
  {
    title: 'Group',
    sortBy: ({ id }) => id,
    cell: ({ id }) => <TextLink href={path`#/groups/${id}`} value={id || '(no name)'} />
  },
  {
    title: 'State',
    sortBy: ({ state }) => state,
    cell: ({ state }) => (
      <span class="nowrap">
        <GroupState state={state} />
      </span>
    )
  },
  { title: 'Protocol', cell: ({ type }) => <Badge>{type}</Badge> }
]

export const lagColumns = [
  {
    title: 'Lag in records',
    kind: 'number',
    cell: (row: BehindProps) => <Lag {...row} />,
    sortBy: ({ lag }: BehindProps) => Number(lag ?? -1)
  },
  {
    title: 'Behind by',
    kind: 'number',
    cell: (row: BehindProps) => <Behind {...row} />,
    sortBy: ({ lagSeconds }: BehindProps) => lagSeconds ?? -1
  }
] as const
