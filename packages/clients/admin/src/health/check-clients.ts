import { plural, roughly } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { jobNameOf } from '@gregor/metadata'
import { type CheckResult, notChecked, type Observation, partitionSubject } from './check.ts'
import { thresholdOf } from './conditions.ts'
import type { Facts, GroupFacts } from './facts.ts'
import { some } from './finding.ts'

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
    const { id, state, lag, lagSeconds, worst, growth, lastLoss, isUncommitted } = group
    const job = jobNameOf(id)
    const title = `${job === undefined ? `group ${id}` : `job ${job}`} is ${roughly(lagSeconds! * 1000)} behind${growth > 0 ? ', and its lag is growing' : ''}`
    const stuck =
      isUncommitted === true && worst !== null && `it has never committed an offset in ${partitionText(worst)}`
    const details = [
      `its lag is ${plural(lag ?? 0, 'record')}`,
      stuck,
      lastLoss,
      state === 'Empty' && job === undefined && 'it has no members'
    ]
    const general =
      job === undefined ? todo : `run \`gregor jobs describe ${job}\` to see whether it is paused or failing`
    return {
      condition,
      key: id,
      title,
      detail: details.filter(Boolean).join('; '),
      todo: stuck ? 'check whether the consumer keeps failing on its first record, or does not commit' : general,
      sinceMs: nowMs - lagSeconds! * 1000,
      subjects: subjectsOf(id, worst)
    }
  })
  const rest = behind.slice(NAMED_GROUPS_MAX)
  if (rest.length > 0) {
    const title = `${plural(rest.length, 'more group is', 'more groups are')} up to ${roughly(rest[0]!.lagSeconds! * 1000)} behind`
    observations.push({ condition, todo, title, subjects: rest.map(({ id }) => ({ type: 'group', group: id })) })
  }
  observations.push(...firstFew(items.flatMap(missedRecords)), ...firstFew(items.flatMap(unknownPosition)))
  const unmeasured = items.filter(
    ({ lag, lagSeconds, unmeasured = 0 }) => unmeasured > 0 || ((lag ?? 0) > 0 && lagSeconds === null)
  )
  const unknown =
    unmeasured.length === 0
      ? missing[0]
      : `the lag or the age of some unread records is unknown for ${some(unmeasured.map(({ id }) => `group ${id}`))}`
  const summary = items.length === 0 ? 'none yet' : `${plural(items.length, 'group')}, none is falling behind`
  return { summary, observations, unknown }
}

const subjectsOf = (group: string, partition: GroupFacts['worst']): Observation['subjects'] => [
  { type: 'group', group },
  ...(partition === null ? [] : [partitionSubject(partition)])
]

/** Keeps the first few observations, and merges the rest into one. Each observation must have a group as its key. */
export function firstFew(observations: readonly Observation[]): Observation[] {
  const [next, ...others] = observations.slice(NAMED_GROUPS_MAX)
  if (next === undefined || others.length === 0) return [...observations]
  const title = `${next.title}, and the same applies to ${plural(others.length, 'more group')}`
  const subjects = [next, ...others].map((observation) => observation.subjects[0]!)
  return [...observations.slice(0, NAMED_GROUPS_MAX), { ...next, title, detail: undefined, subjects }]
}

function missedRecords({ id, state, expired = 0 }: GroupFacts): Observation[] {
  if (expired === 0 || state === 'Empty') return []
  return [
    {
      condition: 'group-missed-records',
      key: id,
      title: `group ${id} missed up to ${plural(expired, 'record')}`,
      detail: 'the records were deleted before the group had committed past them',
      todo: 'check that the consumers keep up and commit, or increase the retention of the topic',
      subjects: subjectsOf(id, null)
    }
  ]
}

/** A healthy consumer that starts at the latest offset looks the same as a stuck one, so this is not a warning. */
function unknownPosition({ id, state, unplaced }: GroupFacts): Observation[] {
  if (unplaced === undefined) return []
  const { lag, lagSeconds, worst, isBeyondEnd } = unplaced
  if (!isBeyondEnd && !isLate({ state, lagSeconds })) return []
  const cause = isBeyondEnd ? 'its committed offset is beyond the end of the log' : 'it has no committed offset there'
  return [
    {
      condition: 'not-checked',
      key: `group ${id}`,
      title: `the position of group ${id} is unknown`,
      detail: `${cause}, so up to ${plural(lag ?? 0, 'record')} may be unread`,
      todo: isBeyondEnd
        ? 'stop the consumers, and set a valid offset with `gregor groups reset-offsets`'
        : 'check that the consumer is not stuck; this state is normal if it started at the latest offset and no record has arrived since',
      subjects: subjectsOf(id, worst)
    }
  ]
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
