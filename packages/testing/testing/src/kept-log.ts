import type { Logger } from '@gregor/base'

/** This many lines are enough to show what led to a failure. */
const LINES_MAX = 2_000

type Level = 'debug' | 'info' | 'warn' | 'error'

/** Keeps the most recent log lines of all brokers, without printing them. */
export class KeptLog {
  readonly #onLine: ((line: string) => void) | undefined
  readonly #nowMs: () => number
  #lines: string[] = []

  constructor(nowMs: () => number, onLine?: (line: string) => void) {
    this.#nowMs = nowMs
    this.#onLine = onLine
  }

  get text(): string {
    return this.#lines.slice(-LINES_MAX).join('\n')
  }

  #add(broker: number, level: Level, fields: object, message: string): void {
    const seconds = (this.#nowMs() / 1000).toFixed(3)
    const line = `${seconds} broker ${broker} ${level}: ${message}${detailsOf(fields)}`
    this.#lines.push(line)
    if (this.#lines.length > 2 * LINES_MAX) this.#lines = this.#lines.slice(-LINES_MAX)
    this.#onLine?.(line)
  }

  logger(broker: number, always: object = {}): Logger {
    const at =
      (level: Level) =>
      (fields: object, message: string): void =>
        this.#add(broker, level, { ...always, ...fields }, message)
    return {
      trace: () => {},
      debug: at('debug'),
      info: at('info'),
      warn: at('warn'),
      error: at('error'),
      child: (fields) => this.logger(broker, { ...always, ...fields })
    }
  }
}

function detailsOf(fields: object): string {
  const details = Object.entries(fields).map(([name, value]: [string, unknown]) => `${name}=${textOf(value)}`)
  return details.length === 0 ? '' : ` (${details.join(', ')})`
}

function textOf(value: unknown): string {
  if (value instanceof Error) return value.stack ?? value.message
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? String(value))
}
