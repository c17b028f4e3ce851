import { content, type HttpRequest, type HttpResponse, type Output, permissions } from '@gregor/http'
import { isContinuousStatement } from '../continuous/statements/parse.ts'
import { requireEngine } from '../io/engine-module.ts'
import { sqlMetrics } from '../metrics.ts'
import { lineOf } from '../query/result-writer.ts'
import type { QueryFailure } from '../response-lines.ts'
import { sqlErrorOf, statuses } from './failures.ts'
import { queryProcesses, type QueryRun } from './query-processes.ts'

const CONTENT_TYPE = 'application/x-ndjson'
const NEWLINE = 0x0a

export interface SqlRequest {
  readonly sql: string
  readonly follow?: boolean
  /** If false, every scan reads its whole topic. */
  readonly usesPushdown?: boolean
  /** If true, a statement that would change something only says so. */
  readonly isDryRun?: boolean
}

export const failureResponse = (error: QueryFailure): HttpResponse =>
  content(CONTENT_TYPE, lineOf({ error }), { status: statuses[error.kind] })

/**
 * Runs a statement. The HTTP response does not start until the first line is ready, so an earlier failure gets an error
 * status.
 */
export function answerSql(request: HttpRequest, statement: SqlRequest): Promise<HttpResponse> {
  return new Promise((respond) => {
    let output: Promise<Output> | undefined
    let isInLine = false
    const write = async (lines: Buffer): Promise<void> => {
      isInLine = lines.at(-1) !== NEWLINE
      output ??= new Promise((start) => {
        const stream = async (started: Output): Promise<void> => {
          start(started)
          const error = await finished
          // The process may have been killed in the middle of a large row.
          if (error !== undefined) await started.write(`${isInLine ? '\n' : ''}${lineOf({ error })}`)
        }
        respond(content(CONTENT_TYPE, stream))
      })
      await (await output).write(lines)
    }
    const finished = outcomeOf(request, statement, write)
    void finished.then((error) => error !== undefined && output === undefined && respond(failureResponse(error)))
  })
}

async function outcomeOf(
  request: HttpRequest,
  statement: SqlRequest,
  write: QueryRun['write']
): Promise<QueryFailure | undefined> {
  const { node, signal } = request
  const failure = await run(request, statement, write).catch((error: unknown): QueryFailure => {
    if (node.stopping.aborted)
      return { kind: 'unavailable', message: `Broker ${node.nodeId} is shutting down. Use another broker.` }
    const { kind, message } = sqlErrorOf(error)
    return { kind, message }
  })
  const result = failure === undefined ? 'ok' : signal.aborted ? 'cancelled' : failure.kind
  node.metrics.counter(sqlMetrics.statements, { result }).inc()
  return failure
}

async function run(
  { node, caller, signal }: HttpRequest,
  statement: SqlRequest,
  write: QueryRun['write']
): Promise<QueryFailure | undefined> {
  const { sql, follow = false, usesPushdown = true, isDryRun = false } = statement
  // Callers that may describe the broker's configs can already see host paths in those configs.
  requireEngine({ showsPath: caller.may(permissions.cluster.describeConfigs) })
  const [processes, query] = [node.part(queryProcesses), { caller, signal, sql, write }]
  return follow && !isContinuousStatement(sql)
    ? processes.follow(query)
    : processes.run(query, { usesPushdown, isDryRun })
}
