import { type ColumnTypes, idsIn, isId, readsOnly } from '../../syntax/analysis/ids.ts'
import type { Id } from '../../syntax/analysis/relation.ts'
import { Inputs } from './inputs.ts'
import type { FailureSite, QueryText, StateTable } from './plan.ts'

/** Collects the parts of a plan while its stages are compiled. */
export class PlanBuilder {
  readonly query: QueryText
  readonly types: ColumnTypes
  readonly inputs = new Inputs()
  readonly state: StateTable[] = []
  readonly step: string[] = []
  /** See `Plan.upkeep`. */
  readonly upkeep = new Map<string, string>()
  /** What the stages do, in order. */
  readonly shapes = new Set<string>()
  /** The `row_number()` columns that a filter uses to keep only the top rows. */
  readonly rowNumbers: Id[] = []
  /** The keys that stages give to rows which have none. A query cannot select them. */
  readonly rowIds: Id[] = []
  /** The columns that are one side of the only comparison of a join. DuckDB can then find rows in an index. */
  readonly joinColumns = new Set<Id>()
  readonly failureSites: FailureSite[] = []
  /** For each column that counts the records of a row of partial results, the columns that change when such rows merge. */
  readonly weights = new Map<Id, readonly Id[]>()
  usesRetention = false
  /** Set if a result depends on rows of any age, so that none may be forgotten. */
  needsAllRows = false

  constructor(query: QueryText, types: ColumnTypes) {
    this.query = query
    this.types = types
  }

  /**
   * Evaluates expressions for rows that are about to be buffered. If an expression fails now, the task can reject the
   * record. If it failed only when the row is emitted, every later step would fail too.
   */
  check(rows: string, columns: readonly Id[], expressions: readonly string[]): void {
    const own = expressions.filter((sql) => !isId(sql) && idsIn(sql).length > 0 && readsOnly(sql, columns))
    if (own.length > 0) this.step.push(`SELECT ${own.map((sql) => `max(hash(${sql}))`).join(', ')} FROM ${rows}`)
  }

  /**
   * Evaluates a SELECT of one value at this point in the step, and returns an expression for the value. DuckDB plans
   * later statements with it as a constant.
   */
  constant(select: string): string {
    const name = `value_${this.step.length}`
    this.step.push(`SET VARIABLE ${name} = (${select})`)
    return `getvariable('${name}')`
  }

  /** Returns a constant condition. If it is false, DuckDB does not even begin to compute the rows that it filters. */
  hasRows(rows: string): string {
    return this.constant(`SELECT count(*) > 0 FROM ${rows}`)
  }

  /** Evaluates a SELECT at this point in the step, and returns the name of the table that holds the result. */
  table(select: string): string {
    const name = `work_${this.step.length}`
    // A temporary table never frees deleted rows, so it is replaced rather than emptied.
    this.step.push(`CREATE OR REPLACE TEMP TABLE ${name} AS ${select}`)
    return name
  }
}
