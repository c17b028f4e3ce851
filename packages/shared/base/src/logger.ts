import { invariant } from './invariant.ts'
import type { Logger } from './ports.ts'

/** A logger that discards everything, for tests and tools. */
export const silentLogger: Logger = {
  trace: () => {},
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  child: () => silentLogger
}

/** Kafka's log level names, from most to least verbose. */
export const logLevels = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'] as const
export type LogLevel = (typeof logLevels)[number]

const rootName = 'root'

/**
 * The named loggers of a process. Levels can be changed at runtime. A logger that has no level of its own uses the
 * level of `root`. All loggers write to one sink, which must not filter by level.
 */
export class LoggerTree {
  readonly root: Logger
  readonly #sink: Logger
  readonly #own = new Map<string, LogLevel | undefined>()
  readonly #loggers = new Map<string, Logger>()

  constructor(sink: Logger, level: LogLevel) {
    this.#sink = sink
    this.#own.set(rootName, level)
    this.root = this.of(rootName)
  }

  /** Returns the logger with this name, creating it on first use. */
  of(name: string): Logger {
    const known = this.#loggers.get(name)
    if (known !== undefined) return known
    if (!this.#own.has(name)) this.#own.set(name, undefined)
    const logger = leveled(this.#sink, () => logLevels.indexOf(this.#levelOf(name)))
    this.#loggers.set(name, logger)
    return logger
  }

  levels(): ReadonlyMap<string, LogLevel> {
    return new Map(Array.from(this.#own.keys(), (name) => [name, this.#levelOf(name)]))
  }

  /** Pass undefined to inherit the level of `root`. The root logger itself must always have a level. */
  setLevel(name: string, level: LogLevel | undefined): void {
    invariant(
      this.#own.has(name) && (name !== rootName || level !== undefined),
      'the logger does not exist, or the root logger would have no level',
      {
        name
      }
    )
    this.#own.set(name, level)
  }

  #levelOf(name: string): LogLevel {
    return this.#own.get(name) ?? this.#own.get(rootName)!
  }
}

/** Forwards a message only if its level is at or above the level that `least` currently returns. */
function leveled(sink: Logger, least: () => number): Logger {
  const at =
    (method: 'trace' | 'debug' | 'info' | 'warn' | 'error', rank: number) =>
    (fields: object, message: string): void => {
      if (rank >= least()) sink[method](fields, message)
    }
  return {
    trace: at('trace', 0),
    debug: at('debug', 1),
    info: at('info', 2),
    warn: at('warn', 3),
    error: at('error', 4),
    child: (fields) => leveled(sink.child(fields), least)
  }
}
