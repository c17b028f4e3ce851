import { asError } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import type { QueryFailure } from '../response-lines.ts'
import { SqlError, type SqlErrorKind } from '../sql-error.ts'
import { engineFailureOf } from '../syntax/engine-errors.ts'
import { DISABLED_OPTIMIZERS } from '../syntax/scan-bounds.ts'
import type { EngineOptions, QueryEngine } from './engine.ts'
import { type QueryLimits, spillBytesOf } from './limits.ts'
import { lineOf, ResultWriter } from './result-writer.ts'
import { ScanReport } from './scan-report.ts'
import { runSelect } from './select.ts'

const PROGRESS_EVERY_MS = 500
/** The rest of the memory limit is for Node, fetched records and the allocations that DuckDB does not count. */
const ENGINE_MEMORY_SHARE = 0.4

/** What the broker sends to the query process. */
export interface StatementRequest {
  readonly sql: string
  readonly limits: QueryLimits
  /** This directory belongs to this statement alone. The broker removes it afterward. */
  readonly spillDirectory: string
  readonly usesPushdown: boolean
  readonly isDryRun: boolean
}

export const engineOptionsOf = (limits: QueryLimits, spillDirectory: string): EngineOptions => ({
  memoryBytes: limits.memoryBytes * ENGINE_MEMORY_SHARE,
  spillDirectory,
  spillBytesMax: spillBytesOf(limits),
  settings: { errors_as_json: 'true', disabled_optimizers: DISABLED_OPTIMIZERS, streaming_buffer_size: '256KB' }
})

/**
 * Runs one statement in a new database, and sends the response through the broker's `lines` handler. If the statement
 * fails, the failure is returned instead of sent, so that the broker can choose the HTTP status.
 */
export async function runStatement(
  context: ChildContext,
  openEngine: (options: EngineOptions) => Promise<QueryEngine>,
  { sql, limits, spillDirectory, usesPushdown }: StatementRequest
): Promise<QueryFailure | undefined> {
  const startMs = context.clock.monotonicMs()
  const report = new ScanReport()
  const writer = new ResultWriter((bytes) => context.call('lines', bytes))
  const db = await openEngine(engineOptionsOf(limits, spillDirectory))
  try {
    await withProgress(
      context,
      () => writer.writeProgress(report.progress),
      runSelect({ context, db, limits, report, writer, usesPushdown }, sql)
    )
    const { recordsRead, bytesRead, badRecords, warnings } = report
    const elapsedMs = Math.round(context.clock.monotonicMs() - startMs)
    await writer.write(lineOf({ end: { rows: writer.rows, recordsRead, bytesRead, badRecords, warnings, elapsedMs } }))
    return undefined
  } catch (error) {
    const failure = failureOf(error, sql)
    return { ...failure, message: failure.message.replaceAll(spillDirectory, '(temporary directory)') }
  } finally {
    db.close()
  }
}

async function withProgress(context: ChildContext, report: () => Promise<void>, work: Promise<void>): Promise<void> {
  const done = new AbortController()
  const reportUntilDone = async (): Promise<void> => {
    for (
      await context.pause(PROGRESS_EVERY_MS, done.signal);
      !done.signal.aborted;
      await context.pause(PROGRESS_EVERY_MS, done.signal)
    )
      await report()
  }
  const [outcome] = await Promise.allSettled([work.finally(() => done.abort()), reportUntilDone()])
  if (outcome.status === 'rejected') throw outcome.reason
}

const kafkaKinds = new Map<number | undefined, SqlErrorKind>([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'forbidden'],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'not-found']
])

export function failureOf(cause: unknown, sql: string): QueryFailure {
  if (cause instanceof KafkaError) return { kind: kafkaKinds.get(cause.code) ?? 'unavailable', message: cause.message }
  if (!(cause instanceof SqlError)) {
    const error = asError(cause)
    return { kind: 'invalid', message: engineFailureOf(error)?.exception_message ?? error.message }
  }
  const { kind, message, position } = cause
  if (position === undefined) return { kind, message }
  const lines = sql.slice(0, position).split('\n')
  return { kind, message, line: lines.length, column: lines.at(-1)!.length + 1 }
}
