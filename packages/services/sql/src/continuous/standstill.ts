import { plural } from '@gregor/base/format'
import { asking } from '../tables/calls.ts'
import type { QueryStatus } from './calls.ts'

export interface ListedQuery extends QueryStatus {
  /** See `upstreamNotes`. */
  readonly upstream: readonly string[]
}

export interface ListingCalls {
  /** The queries that the caller may see. */
  'sql.listQueries': (input: null) => ListedQuery[]
}

export const askToList = asking<ListingCalls>()

/** The states in which a query writes nothing until something is done about it. */
const standstills: Readonly<Record<string, string>> = {
  failed: 'has failed',
  paused: 'is paused',
  stopping: 'is stopping',
  stopped: 'is stopped',
  unknown: 'is not responding'
}

/**
 * Returns a note for each query that stands still, and whose output reaches the query `name` directly or through others.
 * The reader's own state and lag do not show this. Only the queries in `visible` are named.
 */
export function upstreamNotes(
  name: string,
  queries: ReadonlyMap<string, Pick<QueryStatus, 'state' | 'config'>>,
  visible: ReadonlySet<string>
): string[] {
  const reached = new Set([name])
  // The loop also visits the names that it adds.
  for (const reader of reached) for (const { topic } of queries.get(reader)?.config.tables ?? []) reached.add(topic)
  const notes = [...reached].slice(1).flatMap((topic) => {
    const standstill = standstills[queries.get(topic)?.state ?? '']
    const subject = visible.has(topic) ? `query ${topic}` : 'a query of another user'
    return standstill === undefined
      ? []
      : `${name} may be out of date, because it depends on ${subject}, which ${standstill}`
  })
  return [...new Set(notes)]
}

export type Activity = Pick<QueryStatus, 'state' | 'lag'> & { readonly restarts: number }

/** Says why a view may not have all of its input. A query that keeps failing is `running` for a while after each restart. */
export function activityText({ state, lag, restarts }: Activity): string | undefined {
  if (state !== 'running') return `The query ${standstills[state] ?? `is ${state}`}.`
  if (restarts === 0 || lag === 0) return undefined
  const behind = lag === null ? 'may be behind' : `is ${plural(lag, 'record')} behind`
  return `The query has restarted after a failure, and ${behind}.`
}
