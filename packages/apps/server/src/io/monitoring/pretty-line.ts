import { isatty } from 'node:tty'
import { prettyFactory } from 'pino-pretty'

/** Formats a JSON log line as human-readable text with a newline. Other lines are returned unchanged. */
export const prettyLine: (line: string) => string = prettyFactory({
  colorize: isatty(1) || process.env['FORCE_COLOR'] === '1',
  translateTime: 'HH:MM:ss.l',
  ignore: 'pid,hostname,node',
  singleLine: true,
  hideObject: false
})
