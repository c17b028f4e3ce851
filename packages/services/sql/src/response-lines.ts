import type { Column } from './engine/database.ts'
import type { SqlErrorKind } from './sql-error.ts'

export interface QueryProgress {
  readonly recordsRead: number
  readonly bytesRead: number
  /** An upper bound, from the offsets at the start of the query. */
  readonly recordsTotal: number
  /**
   * Only with `follow=true`: the number of records that were late, were unreadable or made an expression fail, and the
   * reason for the last rejection.
   */
  readonly rejectedRecords?: number
  readonly lastRejection?: string
}

/**
 * The outcome of VERIFY. A view is `unconfirmed` if rows differ but may be right, for example because input has expired.
 * It is `repairing` if the repair had not finished when the statement returned.
 */
export type Verdict = 'equal' | 'different' | 'unconfirmed' | 'repairing' | 'repaired'

export interface QuerySummary {
  readonly rows: number
  readonly recordsRead: number
  readonly bytesRead: number
  /** Records that could not be decoded, or that have a value of the wrong type. */
  readonly badRecords: number
  /** Warnings to show to the user, such as the location of the first bad record. */
  readonly warnings: readonly string[]
  /** The outcome of a statement that returns no rows, such as "Created the stream big_bids." */
  readonly message?: string
  /** For VERIFY and a dry run: the number of rows of the SELECT, and how the view differs from them. */
  readonly differences?: Readonly<Record<'rows' | 'missing' | 'changed' | 'extra', number>>
  /** These two are only for VERIFY. */
  readonly verdict?: Verdict
  readonly rejectedRecords?: number
  readonly elapsedMs: number
}

export interface QueryFailure {
  readonly kind: SqlErrorKind
  readonly message: string
  /** Both start at 1. */
  readonly line?: number
  readonly column?: number
}

/**
 * One line of the response to `POST /v1/sql`. The last line is always `end` or `error`. Numbers keep all their digits,
 * so a reader must not round them to doubles.
 */
export type ResponseLine =
  /** With `follow=true`, `key` may list the key columns. A row then replaces any earlier row with the same key. */
  | { readonly columns: readonly Column[]; readonly key?: readonly string[] }
  | { readonly row: readonly unknown[] }
  /** Only with `follow=true`: the row with this key has left the result. Columns outside the key may be null. */
  | { readonly deleted: readonly unknown[] }
  | { readonly progress: QueryProgress }
  | { readonly end: QuerySummary }
  | { readonly error: QueryFailure }
