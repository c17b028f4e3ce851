import { asking } from '../../tables/calls.ts'
import type { StoredQuery } from '../calls.ts'
import type { Activity } from '../standstill.ts'
import type { ViewPoint } from './point.ts'

export interface ViewAtPoint extends ViewPoint {
  readonly job: StoredQuery
}

/** What a process that computes a whole view can ask its broker. */
export interface CompareCalls {
  /** Needs only Read on the view. Throws unless the name is that of a view. */
  'sql.viewPoint': (input: { readonly name: string }) => ViewAtPoint
  /** Needs only Read on the view. For `upstream`, see `upstreamNotes`. */
  'sql.viewActivity': (input: { readonly name: string }) => Activity & { readonly upstream: readonly string[] }
  /** Throws unless the caller may change the view. */
  'sql.checkChange': (input: { readonly name: string }) => null
  'sql.refreshLimits': (
    input: null
  ) => Readonly<Record<'readBytes' | 'timeoutMs' | 'reservedBytes' | 'queriesMax', number>>
}

export const askToCompare = asking<CompareCalls>()
