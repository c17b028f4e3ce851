import { groupBy } from '@gregor/base'
import type { TopicPartition } from '@gregor/client'
import type { Activity, TierProblem } from '@gregor/tier'
import { thresholdOf } from '../health/conditions.ts'
import type { LeaderTier } from './tier-reports.ts'

const BEHIND_MS_MAX = thresholdOf('uploads-behind') * 1000

export interface TierTrouble {
  readonly kind: 'fails' | 'behind'
  /** A short description of the problem, such as `uploads fail`. */
  readonly what: string
  readonly cause: string
  readonly todo: string
  /** The longest time that any partition has had this problem. */
  readonly forMs: number
  readonly places: readonly TopicPartition[]
  /** The brokers that report the problem. */
  readonly leaders: readonly number[]
}

const failures: Readonly<Record<Activity, string>> = {
  list: 'uploads and retention are stalled',
  upload: 'uploads fail',
  delete: 'expired objects are not deleted',
  read: 'consumers cannot read old records'
}

/** Groups partitions that have the same problem. Each group uses the message of its first partition. */
export function tierTroubles(reports: readonly LeaderTier[]): TierTrouble[] {
  const all = reports.flatMap((report) => {
    const fails = (wanted: Activity): boolean => report.problems.some(({ activity }) => activity === wanted)
    // A leader that cannot list the bucket does not attempt uploads or deletions, so any upload or deletion errors are
    // stale.
    const current = report.problems.filter(
      ({ activity }) => !fails('list') || activity === 'list' || activity === 'read'
    )
    const failing = current.map((problem) => failureOf(report, problem))
    const own = fails('list') || fails('upload') ? failing : [...failing, ...backlogOf(report)]
    return own.map((trouble) => ({ ...trouble, leader: report.leader }))
  })
  return Array.from(groupBy(all, ({ key }) => key).values(), (alike) => {
    const { kind, what, cause, todo } = alike[0]!
    const forMs = alike.reduce((longest, one) => Math.max(longest, one.forMs), 0)
    const leaders = [...new Set(alike.map(({ leader }) => leader))]
    return { kind, what, cause, todo, forMs, leaders, places: alike.map(({ place }) => place) }
  })
}

type OfPartition = Omit<TierTrouble, 'places' | 'leaders'> & { readonly key: string; readonly place: TopicPartition }

function failureOf({ topic, partition, atMs }: LeaderTier, problem: TierProblem): OfPartition {
  const { activity, cause, message, sinceMs } = problem
  // These messages refer to a specific object or offset range, so group them by their text rather than by cause.
  const key = cause === 'missing' || cause === 'other' ? `${activity} ${message}` : `${activity} ${cause}`
  const place = { topic, partition }
  return { key, place, kind: 'fails', what: failures[activity], forMs: atMs - sinceMs, ...causeAndTodo(message) }
}

function backlogOf({ topic, partition, atMs, toUpload: { hold, sinceMs = atMs } }: LeaderTier): OfPartition[] {
  const forMs = atMs - sinceMs
  if (forMs < BEHIND_MS_MAX) return []
  const { cause, todo } = hold === 'uncommitted' ? heldByTransaction : tooSlow
  return [{ key: cause, place: { topic, partition }, kind: 'behind', what: 'uploads are behind', forMs, cause, todo }]
}

const heldByTransaction = {
  cause: 'a transaction is still open, or the records are not fully replicated',
  todo: 'end the transaction, or bring the replicas back'
}
const tooSlow = {
  cause: 'uploads to the bucket are too slow to catch up',
  todo: 'check the bucket, the network and remote.log.manager.copy.max.bytes.per.second; if the backlog is already shrinking, just wait'
}

/** The object store's response appears in parentheses. It belongs to the cause of the problem, not to the advice. */
export function causeAndTodo(message: string): Pick<TierTrouble, 'cause' | 'todo'> {
  const [, cause, first = '', rest] = /^(.+?)\. ([A-Z])([^()]*)$/s.exec(message) ?? []
  if (cause === undefined) return { cause: message, todo: 'see docs/runbooks/bucket-fails.md' }
  return { cause, todo: `${first.toLowerCase()}${rest}` }
}
