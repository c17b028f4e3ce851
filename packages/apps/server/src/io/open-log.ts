import { isatty } from 'node:tty'
import {
  asError,
  InvariantError,
  type Logger,
  logLevels,
  LoggerTree,
  transientErrorCode,
  shortageAdvice
} from '@gregor/base'
import { type DestinationStream, pino, stdTimeFunctions } from 'pino'
import { type LogOutput, openLogOutput } from './monitoring/log-output.ts'

export interface ProcessLog {
  readonly loggers: LoggerTree
  readonly logger: Logger
  readonly output: LogOutput
}

/** Opens the log on standard output, as configured by GREGOR_LOG_LEVEL and GREGOR_LOG_FORMAT. */
export async function openLog(options: { readonly fields: object; readonly prefix?: string }): Promise<ProcessLog> {
  const output = openLogOutput(1)
  const known = logLevels.find((name) => name === level().toUpperCase())
  const format = process.env['GREGOR_LOG_FORMAT'] ?? 'auto'
  const pretty = format === 'pretty' || (format === 'auto' && isatty(1))
  const sink: Logger = pino(
    { level: known === undefined ? level() : 'trace', base: options.fields, timestamp: stdTimeFunctions.isoTime },
    pretty ? await prettyStream(output, options.prefix) : output
  )
  const loggers = new LoggerTree(sink, known ?? 'TRACE')
  return { loggers, logger: loggers.root, output }
}

/** The code for colored text is loaded only if needed. */
async function prettyStream(output: LogOutput, prefix = ''): Promise<DestinationStream> {
  const { prettyLine } = await import('./monitoring/pretty-line.ts')
  return { write: (line) => output.write(prettyLine(line).replaceAll(/^(?=.)/gm, prefix)) }
}

/** Returns the error message, with advice if the cause is a resource shortage. */
export function explained(error: unknown): string {
  const code = transientErrorCode(error)
  const advice = code && shortageAdvice(code)
  return advice === undefined ? asError(error).message : `${asError(error).message}. Try again later: ${advice}`
}

/**
 * Includes the stack trace for unexpected errors, because it helps with bug reports. If an operator can fix the error,
 * the trace would obscure the advice, so it is included only with GREGOR_LOG_LEVEL=debug.
 */
export function traceOf(error: unknown): object {
  const unexpected = [TypeError, RangeError, ReferenceError, InvariantError].some((kind) => error instanceof kind)
  return unexpected || level() === 'debug' || level() === 'trace' ? { err: error } : {}
}

function level(): string {
  return process.env['GREGOR_LOG_LEVEL'] ?? 'info'
}
