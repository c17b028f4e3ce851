import { plural, roughly } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { type CheckResult, notChecked, type Observation, partitionSubject } from './check.ts'
import { thresholdOf } from './conditions.ts'
import type { Facts, GroupFacts } from './facts.ts'

/** An empty group with more lag than this is considered abandoned, so that it is not reported forever. */
const ABANDONED_SECONDS = 86_400
/** At most this many groups are reported individually. */
export const NAMED_GROUPS_MAX = 3

export const isLate = ({ lagSeconds, state }: Pick<GroupFacts, 'lagSeconds' | 'state'>): boolean =>
  lagSeconds !== null &&
  lagSeconds >= thresholdOf('group-behind') &&
  (state !== 'Empty' || lagSeconds < ABANDONED_SECONDS)

/** Returns the groups that are lagging and not catching up, worst first. */
export const groupsBehind = <Group extends GroupFacts>(groups: readonly Group[]): Group[] =>
  groups.filter((group) => isLate(group) && group.growth >= 0).sort((a, b) => b.lagSeconds! - a.lagSeconds!)

export function checkGroups({ groups, nowMs }: Facts): CheckResult {
  if (groups.value === undefined) return notChecked(groups.failure)
  const { items, missing } = groups.value
  const behind = groupsBehind(items)
  const condition = 'group-behind'
  const todo = 'check that the consumers are running and committing; add consumers if they cannot keep up'
  const observations = behind.slice(0, NAMED_GROUPS_MAX).map((group): Observation => {
    const { id, state, lag, lagSeconds, worst, growth, lastLoss } = group
    const title = `group ${id} is ${roughly(lagSeconds! * 1000)} behind${growth > 0 ? ', and its lag is growing' : ''}`
    const details = [`its lag is ${plural(lag ?? 0, 'record')}`, lastLoss, state === 'Empty' && 'it has no members']
    const detail = details.filter(Boolean).join('; ')
    const subjects = [{ type: 'group', group: id } as const, ...(worst === null ? [] : [partitionSubject(worst)])]
    return { condition, key: id, title, detail, todo, sinceMs: nowMs - lagSeconds! * 1000, subjects }
  })
  const rest = behind.slice(NAMED_GROUPS_MAX)
  if (rest.length > 0) {
    const title = `${plural(rest.length, 'more group is', 'more groups are')} up to ${roughly(rest[0]!.lagSeconds! * 1000)} behind`
    observations.push({ condition, todo, title, subjects: rest.map(({ id }) => ({ type: 'group', group: id })) })
  }
  const isAgeUnknown = items.some(({ lag, lagSeconds }) => (lag ?? 0) > 0 && lagSeconds === null)
  const summary = items.length === 0 ? 'none yet' : `${plural(items.length, 'group')}, none is falling behind`
  return { summary, observations, unknown: isAgeUnknown ? 'the age of some unread records is unknown' : missing[0] }
}

export function checkTransactions({ transactions, nowMs }: Facts): CheckResult {
  if (transactions.value === undefined) return notChecked(transactions.failure)
  const { items, missing } = transactions.value
  const age = ({ startMs }: { readonly startMs: number }): string => roughly(Math.max(0, nowMs - startMs))
  const hanging = items.filter((transaction) => transaction.hanging && transaction.holds.length > 0)
  const held = new Map(hanging.flatMap(({ holds }) => holds.map((hold) => [partitionText(hold), hold] as const)))
  const observation: Observation | false = hanging[0] !== undefined && {
    condition: 'transaction-hangs',
    title: `${plural(hanging.length, 'open transaction blocks', 'open transactions block')} ${plural(held.size, 'partition')}`,
    detail: `read_committed consumers have received no new records for ${age(hanging[0])}`,
    todo: 'check the producer, and abort the transaction if the producer no longer exists',
    sinceMs: hanging[0].startMs,
    subjects: [{ type: 'transactions' }, ...Array.from(held.values(), partitionSubject)]
  }
  const summary = items[0] === undefined ? 'none is open' : `${items.length} open, the oldest for ${age(items[0])}`
  return { summary, observations: [observation], unknown: missing[0] }
}
