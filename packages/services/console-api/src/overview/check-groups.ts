import { plural, roughly } from '@gregor/base/format'
import type { GroupLag } from '../groups/lags.ts'
import { type Finding, unknown, type Verdict, verdict } from './conditions.ts'

type Group = Pick<GroupLag, 'id' | 'state' | 'lag' | 'lagSeconds'> & {
  readonly worst: { readonly topic: string; readonly partition: number } | null
}

export interface WatchedGroup extends Group {
  /** By how many records its lag has grown lately. */
  readonly growth: number
  /** The last member that it lost, in a sentence. */
  readonly lastLoss?: string | undefined
}

const BEHIND_SECONDS = 60
/** A group without members that is further behind was given up, and would be a warning for ever. */
const ABANDONED_SECONDS = 86_400
/** Longer than consumers take between two commits. */
const TREND_MS = 120_000
/** So many groups get a line of their own. */
export const NAMED_GROUPS_MAX = 3

/** Tells a group that falls behind from one that catches up. */
export class LagTrend {
  #looks: { readonly atMs: number; readonly lags: ReadonlyMap<string, number | null> }[] = []

  add(groups: readonly Group[], nowMs: number): WatchedGroup[] {
    const lags = new Map(groups.filter(isLate).map(({ id, lag }) => [id, lag]))
    this.#looks = [...this.#looks.filter(({ atMs }) => nowMs - atMs <= TREND_MS), { atMs: nowMs, lags }]
    return groups.map((group) => {
      const before = this.#looks.find((look) => look.lags.has(group.id))?.lags.get(group.id) ?? group.lag
      return { ...group, growth: (group.lag ?? 0) - (before ?? 0) }
    })
  }
}

function isLate({ lagSeconds, state }: Group): boolean {
  return lagSeconds !== null && lagSeconds >= BEHIND_SECONDS && (state !== 'Empty' || lagSeconds < ABANDONED_SECONDS)
}

/** Those that are late and do not catch up, worst first. */
export function groupsBehind(groups: readonly WatchedGroup[]): WatchedGroup[] {
  return groups.filter((group) => isLate(group) && group.growth >= 0).sort((a, b) => b.lagSeconds! - a.lagSeconds!)
}

export function checkGroups(groups: readonly WatchedGroup[], missing: readonly string[], measuredMs: number): Verdict {
  const behind = groupsBehind(groups)
  const findings = behind.slice(0, NAMED_GROUPS_MAX).map((group) => findingOf(group, measuredMs))
  const rest = behind.slice(NAMED_GROUPS_MAX)
  if (rest.length > 0) {
    findings.push({
      condition: 'group-behind',
      title: `${plural(rest.length, 'more group is', 'more groups are')} behind`,
      detail: `Records have waited for up to ${roughly(rest[0]!.lagSeconds! * 1000)}.`,
      subjects: rest.map(({ id }) => ({ type: 'group', group: id }))
    })
  }
  if (groups.some(({ lag, lagSeconds }) => (lag ?? 0) > 0 && lagSeconds === null)) {
    return unknown('Groups', 'The age of some unread records is not known', findings)
  }
  if (missing.length > 0) return unknown('Groups', 'Some coordinators did not answer', findings)
  return verdict(
    'Groups',
    findings,
    groups.length === 0 ? 'None yet' : `${plural(groups.length, 'group')}, none falls behind`
  )
}

function findingOf({ id, state, lag, lagSeconds, worst, growth, lastLoss }: WatchedGroup, measuredMs: number): Finding {
  const lagMs = lagSeconds! * 1000
  const detail = [
    `${plural(lag ?? 0, 'record waits', 'records wait')}.`,
    lastLoss,
    state === 'Empty' && 'The group is empty.'
  ]
  return {
    condition: 'group-behind',
    of: id,
    title: `Group ${id} is ${roughly(lagMs)} behind${growth > 0 ? ' and falling' : ''}`,
    detail: detail.filter(Boolean).join(' '),
    sinceMs: measuredMs - lagMs,
    subjects: [
      { type: 'group', group: id },
      ...(worst === null ? [] : [{ type: 'partition' as const, topic: worst.topic, partition: worst.partition }])
    ]
  }
}
