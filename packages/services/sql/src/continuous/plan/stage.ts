import { substitute } from '../../syntax/analysis/ids.ts'
import type { Id } from '../../syntax/analysis/relation.ts'
import type { Span } from './aging.ts'

/**
 * The SQL of a stage. Each field is a table expression for a FROM clause, and has at least the columns that were
 * requested.
 */
export interface Flow {
  /**
   * The rows of this step. In an updating stage they have the column `__old`, which is true for a row that has left the
   * result. An update is represented as an old row plus a new row.
   */
  readonly rows: string
  /**
   * Returns the result of an updating stage after this step: at least the rows within `span`, or else all rows. Without
   * a span, it also reads all rows on disk, and keeps the view from forgetting any. It may add statements to the step.
   */
  readonly snapshot: (span?: Span) => string
}

/** A column that says which window a row belongs to. Durations are in microseconds. */
export interface WindowColumn {
  readonly id: Id
  /** The other bound of the same window. */
  readonly twin: Id
  /**
   * The amount to add to the column's value to get the end of the window. Undefined if the column is the start of a
   * session.
   */
  readonly toEnd: number | undefined
  /** Only for sessions: the key columns by which sessions are partitioned. */
  readonly sessionKeys?: readonly Id[]
  /** Only for streams: whether all rows of a window arrive in one step. Any SQL within such a window needs no state. */
  readonly isClosed: boolean
  /**
   * Makes the task reject records for closed windows, and returns how far the rows lag behind the watermark. `where` has
   * the filters that the rows pass on their way to the caller.
   */
  readonly track: (where?: readonly string[]) => number
}

/** The metadata columns of the record that a row comes from. */
interface Origin {
  readonly timestamp: Id
  readonly key: Id
  readonly isKeyEscaped: Id
  readonly partition: Id
  readonly offset: Id
  /** False after a join, which may reorder the rows. */
  readonly isInOrder: boolean
}

/** Says which records are late. Each function returns a condition for a record with the given time. */
export interface LateRule {
  /** The record is reported, and the plan does not see it. */
  readonly isLate?: (time: string) => string
  /** The record is reported, but it still counts for some results. */
  readonly isPartlyLate?: (time: string) => string
  /** The filters that a row passes before it reaches the stage. A record that they drop is not late. */
  readonly where?: readonly string[]
}

/** Rewrites the filters of a rule for a stage's input, which does not have the columns that the stage computes. */
export const ruleFor = (rule: LateRule | undefined, valueOf: (id: Id) => string | undefined): LateRule | undefined =>
  rule && { ...rule, where: (rule.where ?? []).map((sql) => substitute(sql, valueOf)) }

/** One operator of a continuous query. Its rows are either only appended, or also updated and deleted. */
export interface Stage {
  readonly isUpdating: boolean
  /** Whether all of this stage's source topics are read as tables. */
  readonly isTable: boolean
  /** Whether the snapshot is joined from a retained stream. It is then large, and a step should avoid reading it. */
  readonly joinsStream?: true
  /**
   * The unique keys, each of which is a set of columns that identifies a row. A union or an `unnest` has none.
   */
  readonly keys: readonly (readonly Id[])[]
  readonly windows: readonly WindowColumn[]
  readonly origin: Origin | undefined
  /**
   * Uses the expression `time` as the event time of its source topics. Returns how far the times of new rows can be
   * behind the previous watermark, or undefined if the watermark says nothing about this expression.
   */
  readonly trackTime: (time: string, rule: LateRule | undefined) => number | undefined
  /**
   * Adds the state and the statements of this stage and its inputs to the plan. It is called once. `later` contains the
   * expressions that later stages evaluate for each row. A stage that buffers rows passes these expressions to `check`.
   */
  readonly emit: (needed: readonly Id[], later?: readonly string[]) => Flow
}

/** The rows of windows and joins change in a view, but they can be used wherever a stream can use them. */
export const isUpdatingTable = ({ isUpdating, windows, joinsStream }: Stage): boolean =>
  isUpdating && windows.length === 0 && !joinsStream

/** The defaults for a stage whose rows no longer correspond to input records. */
export const derived = { windows: [], origin: undefined, trackTime: () => undefined } as const

export const appended = (rows: string): Flow => ({
  rows,
  snapshot: () => {
    throw new Error('Appended rows have no snapshot')
  }
})

/** Applies the same SQL to the changes and to the whole result. */
export const mapFlow = ({ rows, snapshot }: Flow, select: (from: string) => string): Flow => ({
  rows: `(${select(rows)})`,
  snapshot: (span) => `(${select(snapshot(span))})`
})

/** Removes duplicate ids, and sorts the rest in the order in which the query introduced them. */
export const union = (...lists: readonly (readonly Id[])[]): Id[] =>
  [...new Set(lists.flat())].sort((a, b) => a.length - b.length || (a < b ? -1 : 1))

export const without = (ids: readonly Id[], removed: readonly Id[]): Id[] => ids.filter((id) => !removed.includes(id))

export const within = (ids: readonly Id[], allowed: readonly Id[]): Id[] => ids.filter((id) => allowed.includes(id))
