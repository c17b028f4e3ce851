import {
  asError,
  InvariantError,
  type Logger,
  logLevels,
  LoggerTree,
  transientErrorCode,
  shortageAdvice
} from '@gregor/base'
import { type LogOutput, openLogOutput } from './log-output.ts'
import { createLogger, type LogFormat } from './logger.ts'

export interface ProcessLog {
  readonly loggers: LoggerTree
  readonly logger: Logger
  readonly output: LogOutput
}

/** Opens the log on standard output, as configured by GREGOR_LOG_LEVEL and GREGOR_LOG_FORMAT. */
export async function openLog(options: { readonly fields: object; readonly prefix?: string }): Promise<ProcessLog> {
  const output = openLogOutput(1)
  const known = logLevels.find((name) => name === level().toUpperCase())
  const sink = await createLogger({
    ...options,
    output,
    level: known === undefined ? level() : 'trace',
    format: (process.env['GREGOR_LOG_FORMAT'] ?? 'auto') as LogFormat
  })
  const loggers = new LoggerTree(sink, known ?? 'TRACE')
  return { loggers, logger: loggers.root, output }
}

/** Returns the error message, with advice if the cause is a resource shortage. */
export function explained(error: unknown): string {
  const code = transientErrorCode(error)
  const advice = code && shortageAdvice(code)
  return advice === undefined ? asError(error).message : `${asError(error).message}. Try again later: ${advice}`
}

/**
 * Includes the stack trace only for unexpected errors, where it helps with bug reports. If an operator can fix the
 * error, the trace would obscure the advice, so it is included only with GREGOR_LOG_LEVEL=debug.
 */
export function traceOf(error: unknown): object {
  const unforeseen = [TypeError, RangeError, ReferenceError, InvariantError].some((kind) => error instanceof kind)
  return unforeseen || level() === 'debug' || level() === 'trace' ? { err: error } : {}
}

function level(): string {
  return process.env['GREGOR_LOG_LEVEL'] ?? 'info'
}
