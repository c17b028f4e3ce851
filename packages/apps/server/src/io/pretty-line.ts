import { isatty } from 'node:tty'
import { prettyFactory } from 'pino-pretty'

/** A line of a broker's log as text for people, with its newline. A line that is not JSON stays as it is. */
export const prettyLine: (line: string) => string = prettyFactory({
  colorize: isatty(1) || process.env['FORCE_COLOR'] === '1',
  translateTime: 'HH:MM:ss.l',
  ignore: 'pid,hostname,node',
  singleLine: true,
  hideObject: false
})
