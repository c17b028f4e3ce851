import {
  canBeFollowed,
  changesCluster,
  type Column,
  type ScriptPosition,
  positionOf,
  type QueryFailure,
  type QueryProgress,
  type QuerySummary,
  type Reply,
  splitStatements,
  type Statement
} from '@gregor/sql/client'
import { signal } from '@preact/signals'
import { after, asApiError } from '../../ui/index.ts'
import { runSql } from './requests.ts'
import { type Change, type KeyedRow, ResultRows } from './result-rows.ts'

export interface Result {
  readonly columns: readonly Column[]
  readonly rows: readonly KeyedRow[]
  readonly isCut: boolean
  readonly timeColumn: Column | undefined
}

export interface RunState {
  readonly phase: 'running' | 'done' | 'cancelled' | 'failed'
  readonly statement?: Statement
  readonly isLive?: boolean
  readonly result?: Result | undefined
  readonly progress?: QueryProgress | undefined
  /** One for each statement that has finished. */
  readonly summaries: readonly QuerySummary[]
  readonly failure?: { readonly message: string; readonly place: ScriptPosition | undefined }
}

const REDRAW_MS = 200

/** Runs the statements of the editor in order until one fails, and keeps the result of the last one that ran. */
export class ScriptRun {
  readonly script: string
  /** Applies to the last statement, if it is a query. */
  readonly isLive: boolean
  readonly state = signal<RunState>({ phase: 'running', summaries: [] })
  readonly #stop = new AbortController()
  #rows: ResultRows | undefined
  #isRedrawDue = false

  constructor(script: string, isLive: boolean) {
    this.isLive = isLive
    this.script = script
  }

  /** Closing the connection cancels the query in the broker. */
  cancel(): void {
    this.#stop.abort()
  }

  async run(): Promise<void> {
    const statements = splitStatements(this.script)
    for (const statement of statements) {
      const failure = await this.#runOne(
        statement,
        this.isLive && statement === statements.at(-1) && canBeFollowed(statement)
      )
      this.#showRows()
      if (this.#stop.signal.aborted) return this.#change({ phase: 'cancelled' })
      if (failure === undefined) continue
      const place = failure.line === undefined ? undefined : positionOf(this.script, statement, failure)
      return this.#change({ phase: 'failed', failure: { message: failure.message, place } })
    }
    this.#change({ phase: 'done' })
  }

  async #runOne(statement: Statement, isLive: boolean): Promise<QueryFailure | undefined> {
    this.#rows = undefined
    this.#change({ statement, isLive, result: undefined, progress: undefined })
    try {
      for await (const replies of runSql(statement.text, isLive, this.#stop.signal)) {
        this.#take(replies, isLive)
        const last = replies.at(-1)
        if (last !== undefined && 'error' in last) return last.error
      }
      return undefined
    } catch (error) {
      const doubt = changesCluster(statement) ? ' Check on the jobs page whether the statement took effect.' : ''
      return { kind: 'unavailable', message: asApiError(error).message + doubt }
    }
  }

  #take(replies: readonly Reply[], isLive: boolean): void {
    const changes: Change[] = []
    for (const reply of replies) {
      if ('row' in reply) changes.push(reply)
      else if ('columns' in reply && reply.columns.length > 0) {
        this.#rows?.apply(changes.splice(0))
        this.#rows = this.#rows?.withHead(reply) ?? new ResultRows(reply, isLive)
      } else if ('progress' in reply) this.#change({ progress: reply.progress })
      else if ('end' in reply) this.#change({ summaries: [...this.state.peek().summaries, reply.end] })
    }
    this.#rows?.apply(changes)
    if (this.#rows?.isCut === true && !isLive) this.cancel()
    if (this.#isRedrawDue) return
    this.#isRedrawDue = true
    after(REDRAW_MS, () => this.#isRedrawDue && this.#showRows())
  }

  #showRows(): void {
    const rows = this.#rows
    this.#isRedrawDue = false
    this.#change({
      result: rows && { columns: rows.columns, rows: rows.list(), isCut: rows.isCut, timeColumn: rows.timeColumn }
    })
  }

  #change(change: Partial<RunState>): void {
    this.state.value = { ...this.state.peek(), ...change }
  }
}
