import type { Clock, Logger, LoggerTree } from '@gregor/base'
import { errorInfo, ErrorCode } from '@gregor/protocol'
import { LogLimiter } from '../network/log-limiter.ts'
import type { ClientConnection } from '../requests/request-context.ts'

/** Audit lines use this logger so that they can be filtered and forwarded. Its level is set like any other logger's. */
const loggerName = 'gregor.audit'

/** The maximum number of distinct changes logged per second. */
const CHANGES_MAX = 1000

/** A second destination for audit lines, in addition to the log. */
interface AuditSink {
  add(fields: object, message: string): void
}

export interface AuditEvent {
  /** Type and name, such as 'User:alice'. For a failed login, this is the name that the client sent. */
  readonly principal: string
  readonly address: string
  readonly port: number
  readonly listener: string
  readonly operation: string
  /** Type and name, such as 'topic orders'. */
  readonly resource: string
  /** Additional details for auditors. Must never contain a secret. */
  readonly details?: string | undefined
}

type Client = Pick<ClientConnection, 'principal' | 'remoteAddress' | 'remotePort' | 'listener'>

export function actor({ principal, remoteAddress: address, remotePort: port, listener }: Client) {
  return { principal, address, port, listener }
}

/** Logs denied requests and cluster changes in a common format. A repeated request is logged only once per second. */
export class AuditLog {
  readonly #refusals: LogLimiter
  readonly #changes: LogLimiter

  /** Each line is also written to `topic`, regardless of the logger's level. */
  constructor(options: {
    readonly loggers: LoggerTree
    readonly clock: Clock
    readonly topic?: AuditSink | undefined
  }) {
    const { loggers, clock, topic } = options
    const own = loggers.of(loggerName).child({ logger: loggerName })
    const logger = topic === undefined ? own : alsoTo(topic, own)
    this.#refusals = new LogLimiter(logger, clock)
    this.#changes = new LogLimiter(logger, clock, { kindsMax: CHANGES_MAX })
  }

  /** Logs at most one line per second for each `kind` of denial. */
  refused(kind: string, act: AuditEvent, message: string): void {
    this.#refusals.warn(kind, { ...act, outcome: 'refused' }, message)
  }

  refusedLogin(kind: string, client: Client, message: string): void {
    this.refused(kind, { ...actor(client), operation: 'LogIn', resource: `listener ${client.listener}` }, message)
  }

  /** Logs a change. If the change failed, `errorCode` gives the reason. */
  changed(act: AuditEvent, errorCode: number): void {
    const { principal, operation, resource, details = '' } = act
    const done = errorCode === ErrorCode.NONE
    const outcome = done ? 'done' : errorInfo(errorCode).name
    // Log lines for failed changes are rate-limited per operation, not per resource, so that a client that sends
    // requests in a loop cannot flood the log.
    const kind = done ? `${principal} ${operation} ${resource} ${details}` : `${principal} ${operation} ${outcome}`
    this.#changes.info(kind, { ...act, outcome }, `${operation} of ${resource} by ${principal}: ${outcome}`)
  }
}

function alsoTo(topic: AuditSink, logger: Logger): Pick<Logger, 'info' | 'warn' | 'error' | 'debug'> {
  const both =
    (level: 'info' | 'warn' | 'error') =>
    (fields: object, message: string): void => {
      logger[level](fields, message)
      topic.add(fields, message)
    }
  return { info: both('info'), warn: both('warn'), error: both('error'), debug: () => {} }
}
