import { Count, countText, Dash, durationText, Status, type Tone } from '../../ui/index.ts'

const states: Readonly<Record<string, readonly [Tone, string]>> = {
  Stable: ['ok', 'Stable'],
  Empty: ['neutral', 'No members'],
  PreparingRebalance: ['info', 'Rebalancing'],
  CompletingRebalance: ['info', 'Rebalancing'],
  Assigning: ['info', 'Assigning'],
  Reconciling: ['info', 'Reconciling']
}

export function GroupState({ state }: { readonly state: string }) {
  const [tone, words] = states[state] ?? ['neutral', state]
  return <Status tone={tone}>{words}</Status>
}

interface BehindProps {
  readonly lag: string | null
  readonly lagSeconds: number | null
  readonly isPartial?: boolean
  /** Set only for share groups. */
  readonly scheduled?: number | null
}

function Lag({ lag, scheduled }: BehindProps) {
  return (
    <>
      <Count value={lag} /> {scheduled != null && scheduled > 0 && <small>{countText(scheduled)} scheduled</small>}
    </>
  )
}

/** Shows the age of the oldest unread record. In a share group, that is the oldest record waiting for a worker. */
export function Behind({ lag, lagSeconds, isPartial = false, scheduled }: BehindProps) {
  if (lag === null) return <Dash />
  if (lagSeconds === null || (lagSeconds === 0 && isPartial)) return <span class="muted">Unknown</span>
  const brief = scheduled == null ? 'Under 1 s' : 'No backlog'
  if (lagSeconds === 0) return <span class="muted">{lag === '0' ? 'Up to date' : brief}</span>
  return <>{`${isPartial ? 'At least ' : ''}${durationText(lagSeconds * 1000)}`}</>
}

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
