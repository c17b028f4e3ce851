import { isatty } from 'node:tty'
import type { Logger } from '@gregor/base'
import { type DestinationStream, pino, stdTimeFunctions } from 'pino'
import type { LogOutput } from './log-output.ts'

/** The log format: colored text or JSON. 'auto' chooses text if stdout is a terminal. */
export type LogFormat = 'auto' | 'pretty' | 'json'

export interface LoggerOptions {
  readonly level: string
  readonly format: LogFormat
  readonly fields: object
  readonly output: LogOutput
  readonly prefix?: string
}

/** The code for colored text is loaded only if needed. */
export async function createLogger({ level, format, fields, output, prefix = '' }: LoggerOptions): Promise<Logger> {
  const pretty = format === 'pretty' || (format === 'auto' && isatty(1))
  const options = { level, base: fields, timestamp: stdTimeFunctions.isoTime }
  const logger: Logger = pino(options, pretty ? await prettyStream(output, prefix) : output)
  return logger
}

async function prettyStream(output: LogOutput, prefix: string): Promise<DestinationStream> {
  const { prettyLine } = await import('./pretty-line.ts')
  return { write: (line) => output.write(prettyLine(line).replaceAll(/^(?=.)/gm, prefix)) }
}
