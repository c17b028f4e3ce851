import { durationText, listText, plural } from '@gregor/base/format'
import type { GroupResponse } from '@gregor/console-api/responses'
import { partitionName } from './offsets.ts'

interface Reason {
  readonly tone: 'info' | 'warn'
  readonly title: string
  readonly text: string
  readonly link?: { readonly label: string; readonly href: string }
}

type Observed = Pick<GroupResponse, 'state' | 'lag' | 'partitions' | 'members' | 'history' | 'share'>

/** Healthy consumers usually commit within a few seconds. */
const FIRST_COMMIT_SECONDS = 60
const restless = { leavesMin: 5, withinMs: 600_000 }

/** Explains why a group is behind, as far as the brokers can determine. */
export function diagnose(group: Observed, nowMs: number): Reason[] {
  const own =
    group.share === null
      ? [beyondEnd, uncommitted, unplaced, deserted, unassigned, unsettled, held]
      : [unfetched, withoutWorkers]
  return [expired, leaderless, ...own].flatMap((check) => check(group, nowMs) ?? [])
}

const isBehind = ({ lag }: { readonly lag: string | null }): boolean => lag !== null && lag !== '0'

const named = (partitions: Observed['partitions']): string => listText(partitions.map(partitionName), 3)

function expired({ partitions, share }: Observed): Reason | undefined {
  const found = partitions.filter((partition) => partition.expired !== null)
  if (found.length === 0) return undefined
  const count = found.reduce((sum, partition) => sum + BigInt(partition.expired!), 0n)
  const text =
    share === null
      ? `The group missed ${plural(count, 'record')} of ${named(found)}. Its consumers continue at the position set by \`auto.offset.reset\`.`
      : `The group missed up to ${plural(count, 'record')} of ${named(found)}. Retention deletes records even if they are unread.`
  return { tone: 'warn', title: 'Records were deleted before they were read.', text }
}

function leaderless({ partitions }: Observed): Reason | undefined {
  const found = partitions.filter(({ end, isUnsubscribed }) => end === null && !isUnsubscribed)
  if (found.length === 0) return undefined
  return {
    tone: 'warn',
    title: 'A leader is not responding.',
    text: `The lag in ${named(found)} is unknown.`,
    link: { label: 'See what is wrong', href: '#/' }
  }
}

function beyondEnd({ partitions }: Observed): Reason | undefined {
  const found = partitions.filter(({ committed, countedFrom }) => committed !== null && countedFrom !== null)
  if (found.length === 0) return undefined
  const text = `In ${named(found)}, consumers continue at the position set by \`auto.offset.reset\`. If the log grows past the committed offset first, they skip all records before that offset.`
  return { tone: 'warn', title: 'A committed offset is beyond the end of the log.', text }
}

function uncommitted({ partitions }: Observed): Reason | undefined {
  const found = partitions.filter(
    ({ committed, isUpperBound, lagSeconds }) =>
      committed === null && !isUpperBound && (lagSeconds ?? 0) >= FIRST_COMMIT_SECONDS
  )
  if (found.length === 0) return undefined
  const text = `Records are waiting in ${named(found)}. The consumer may be failing repeatedly on its first record, or may not be committing offsets at all.`
  return { tone: 'warn', title: 'A consumer has never committed an offset.', text }
}

function unplaced({ partitions }: Observed): Reason | undefined {
  const found = partitions.filter(({ committed, isUpperBound }) => committed === null && isUpperBound)
  if (found.length === 0) return undefined
  const text = `The group has no committed offset in ${named(found)}, so the lag covers the whole log. A consumer with \`auto.offset.reset=latest\` skips these records.`
  return { tone: 'info', title: 'The position of the group is unknown.', text }
}

function unfetched({ partitions }: Observed): Reason | undefined {
  const found = partitions.filter(({ isUpperBound }) => isUpperBound)
  if (found.length === 0) return undefined
  const text = `No worker has fetched from ${named(found)} yet, so the lag covers the whole log. \`share.auto.offset.reset\` determines where the group starts.`
  return { tone: 'info', title: 'The position of the group is unknown.', text }
}

function deserted(group: Observed, nowMs: number): Reason | undefined {
  if (group.members.length > 0 || !isBehind(group)) return undefined
  const left = group.history?.events.find(({ what }) => what === 'left')
  const text =
    left === undefined
      ? 'Consumers that assign their partitions manually are not members, and may still be reading.'
      : `The last member left ${durationText(Math.max(1000, nowMs - left.atMs))} ago${left.detail === 'left' ? '' : `: ${left.detail}`}.`
  return { tone: 'info', title: 'This group has no members.', text }
}

function withoutWorkers(group: Observed): Reason | undefined {
  if (group.members.length > 0 || !isBehind(group)) return undefined
  return {
    tone: 'info',
    title: 'This group has no members.',
    text: 'Its records remain queued until a worker fetches them.'
  }
}

function unassigned({ state, partitions, members }: Observed): Reason | undefined {
  const found = partitions.filter((partition) => partition.member === null && isBehind(partition))
  if (members.length === 0 || state === 'NotReady' || found.length === 0) return undefined
  const text = `No member is assigned ${named(found)}. The group is probably rebalancing.`
  return { tone: 'info', title: 'Some partitions have no consumer.', text }
}

function unsettled({ history, members }: Observed, nowMs: number): Reason | undefined {
  const leaves = history?.events.filter(({ what, atMs }) => what === 'left' && atMs > nowMs - restless.withinMs) ?? []
  // A rolling deployment replaces each member once, which should not be reported as a problem.
  if (members.length === 0 || leaves.length < Math.max(restless.leavesMin, 2 * members.length)) return undefined
  const text = `Members left ${leaves.length} times in ${durationText(restless.withinMs)}, and consumption pauses each time. The latest reason: ${leaves[0]!.detail}.`
  return { tone: 'warn', title: 'Members keep leaving.', text }
}

function held({ partitions }: Observed): Reason | undefined {
  const found = partitions.filter(({ heldAt, committed }) => heldAt !== null && heldAt === committed)
  if (found.length === 0) return undefined
  const text = `With \`read_committed\`, the group cannot read past this transaction in ${named(found)}.`
  return {
    tone: 'info',
    title: 'A transaction is open.',
    text,
    link: { label: 'See the transactions', href: '#/transactions' }
  }
}
