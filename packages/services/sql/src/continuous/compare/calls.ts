import { asking } from '../../tables/calls.ts'
import type { StoredQuery } from '../calls.ts'
import type { ViewPoint } from './point.ts'

export interface ViewAtPoint extends ViewPoint {
  readonly job: StoredQuery
  /** The state of the job, such as `running`. */
  readonly state: string
}

/** What a process that computes a whole view can ask its broker. */
export interface CompareCalls {
  /** Needs only Read on the view. Throws unless the name is that of a view. */
  'sql.viewPoint': (input: { readonly name: string }) => ViewAtPoint
  /** Throws unless the caller may change the view. */
  'sql.checkChange': (input: { readonly name: string }) => null
  'sql.refreshLimits': (
    input: null
  ) => Readonly<Record<'readBytes' | 'timeoutMs' | 'reservedBytes' | 'queriesMax', number>>
}

export const askToCompare = asking<CompareCalls>()
