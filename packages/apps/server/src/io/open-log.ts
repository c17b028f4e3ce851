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

/** The log of a process that `gregor server` is. */
export interface ProcessLog {
  readonly loggers: LoggerTree
  readonly logger: Logger
  readonly output: LogOutput
}

/** Opens the log on standard output. GREGOR_LOG_LEVEL and GREGOR_LOG_FORMAT change it. */
export async function openLog(options: {
  readonly fields: object
  /** Begins each line of text for people. */
  readonly prefix?: string
}): Promise<ProcessLog> {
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

/** The error, with advice when the process or its disk is short of something. */
export function explained(error: unknown): string {
  const code = transientErrorCode(error)
  const advice = code && shortageAdvice(code)
  return advice === undefined ? asError(error).message : `${asError(error).message}. Try again later: ${advice}`
}

/**
 * The stack of an unexpected error, for a bug report. Errors that an operator can resolve say what to do, and a stack would
 * hide that; with GREGOR_LOG_LEVEL=debug they have one too.
 */
export function traceOf(error: unknown): object {
  const unforeseen = [TypeError, RangeError, ReferenceError, InvariantError].some((kind) => error instanceof kind)
  return unforeseen || level() === 'debug' || level() === 'trace' ? { err: error } : {}
}

function level(): string {
  return process.env['GREGOR_LOG_LEVEL'] ?? 'info'
}
