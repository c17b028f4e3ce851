import { standstillOf, standstills, upstreamNotes } from '@gregor/admin/jobs/upstream-notes'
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

export type Activity = Pick<QueryStatus, 'state' | 'lag'> & { readonly restarts: number }

/** Says why a view may not have all of its input. A query that keeps failing is `running` for a while after each restart. */
export function activityText({ state, lag, restarts }: Activity): string | undefined {
  if (state !== 'running') return `The query ${standstills[state] ?? `is ${state}`}.`
  if (restarts === 0 || lag === 0) return undefined
  const behind = lag === null ? 'may be behind' : `is ${plural(lag, 'record')} behind`
  return `The query has restarted after a failure, and ${behind}.`
}

/** Tells a reader of the topic `name` which queries stand still, among its writer and those that feed it. */
export function staleNotes(...[name, queries, visible]: Parameters<typeof upstreamNotes>): string[] {
  const standstill = standstillOf(queries.get(name))
  const own = standstill === undefined ? [] : [`${name} may be out of date, because its query ${standstill}`]
  return [...own, ...upstreamNotes(name, queries, visible)].map((note) => `${note}. See SHOW QUERIES.`)
}
