import { duration, plural, sizeText } from '@gregor/base/format'
import {
  type Column,
  isSound,
  type QueryFailure,
  type QueryProgress,
  type QuerySummary,
  rejectionText,
  type Reply,
  type Row
} from '@gregor/sql/client'
import { printableLines } from '../../format/printable-lines.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { csvLayout, jsonLayout, type Layout, tableLayout } from './layouts.ts'
import type { RunOptions, SqlClient } from './sql-client.ts'
import type { SqlTerminal } from './terminal.ts'

export interface SqlContext {
  readonly session: TerminalSession
  readonly terminal: SqlTerminal
  readonly client: SqlClient
  readonly format: 'table' | 'csv' | 'json'
}

/** Runs a statement, and prints its rows as they arrive. */
export async function runStatement(
  context: SqlContext,
  sql: string,
  options: RunOptions
): Promise<'done' | 'cancelled' | QueryFailure> {
  const { session, client } = context
  const meter = context.terminal.newMeter()
  const result = new PrintedResult(context, options.follow === true)
  const print = async (text: string): Promise<void> => {
    if (text === '') return
    if (session.terminal) meter?.clear()
    await session.print(Buffer.from(text))
  }
  const rejections = new RejectionWarnings(session)
  let last: Reply | undefined
  try {
    for await (const replies of client.run(sql, options)) {
      if (options.signal.aborted) break
      await print(result.add(replies))
      last = replies.at(-1)
      const { progress } = replies.findLast((reply) => 'progress' in reply) ?? {}
      if (progress === undefined) continue
      if (options.follow === true) rejections.update(progress)
      else if (progress.recordsTotal > 0) meter?.show(progress.recordsRead, progress.recordsTotal)
    }
  } catch (error) {
    if (!options.signal.aborted) throw error
  } finally {
    meter?.clear()
    rejections.warn()
  }
  if (last !== undefined && 'end' in last) {
    await print(result.finish(last.end))
    for (const warning of last.end.warnings) session.remark(`warning: ${printableLines(warning)}`)
    if (session.terminal && last.end.message === undefined) session.remark(summaryText(last.end))
    return isSound(last.end) ? 'done' : { kind: 'invalid', message: 'The view was not found equal to its SELECT.' }
  }
  await print(result.heldRows())
  return last !== undefined && 'error' in last ? last.error : 'cancelled'
}

function summaryText({ rows, recordsRead, bytesRead, elapsedMs }: QuerySummary): string {
  const read = recordsRead > 0 ? `, from ${plural(recordsRead, 'record')} (${sizeText(bytesRead)})` : ''
  return `${plural(rows, 'row')} in ${duration(elapsedMs)}${read}`
}

/** Warns each time that the number of rejected records has doubled, so that a bad topic does not flood the terminal. */
class RejectionWarnings {
  readonly #session: TerminalSession
  #progress: QueryProgress | undefined
  #reported = 0

  constructor(session: TerminalSession) {
    this.#session = session
  }

  update(progress: QueryProgress): void {
    this.#progress = progress
    if ((progress.rejectedRecords ?? 0) >= 2 * this.#reported) this.warn()
  }

  warn(): void {
    const rejected = this.#progress?.rejectedRecords ?? 0
    if (rejected === this.#reported) return
    this.#reported = rejected
    this.#session.remark(`warning: ${printableLines(rejectionText(this.#progress!)!)}`)
  }
}

/** In follow mode, this column shows whether a row replaces or deletes the earlier row with the same key. */
const deletedColumn: Column = { name: '_deleted', type: 'BOOLEAN' }

class PrintedResult {
  readonly #context: SqlContext
  readonly #isFollowed: boolean
  #layout: Layout | undefined
  #hasKey = false
  #hasRows = false

  constructor(context: SqlContext, isFollowed: boolean) {
    this.#context = context
    this.#isFollowed = isFollowed
  }

  add(replies: readonly Reply[]): string {
    const rows: Row[] = []
    for (const reply of replies) {
      if ('row' in reply) rows.push(this.#hasKey ? [...reply.row, String(reply.isDeleted)] : reply.row)
      else if ('columns' in reply) this.#begin(reply.columns, reply.key !== undefined)
    }
    if (this.#layout === undefined || rows.length === 0) return ''
    this.#hasRows = true
    return this.#layout.add(rows) + (this.#isFollowed ? this.#layout.flush() : '')
  }

  /** A query that fails before its first row prints nothing, not even a header. */
  heldRows(): string {
    return this.#hasRows ? this.#layout!.flush() : ''
  }

  finish({ message }: QuerySummary): string {
    const rest = this.#layout?.flush() ?? ''
    if (message === undefined) return rest
    if (this.#context.format !== 'json') return `${rest}${printableLines(message)}\n`
    return rest + jsonLayout([{ name: 'message', type: 'VARCHAR' }]).add([[JSON.stringify(message)]])
  }

  #begin(own: readonly Column[], hasKey: boolean): void {
    const columns = hasKey ? [...own, deletedColumn] : own
    const layouts = { table: tableLayout, csv: csvLayout, json: jsonLayout }
    this.#hasKey = hasKey
    if (columns.length > 0) this.#layout = layouts[this.#context.format](columns, this.#context.session)
  }
}
