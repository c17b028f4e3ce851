import type { Clock, Logger, LoggerTree } from '@gregor/base'
import { errorInfo, ErrorCode } from '@gregor/protocol'
import { LogLimiter } from '../network/log-limiter.ts'
import type { ClientConnection } from '../requests/request-context.ts'

/** Each line has it, so that lines can be found and sent elsewhere. Its level is set like that of other loggers. */
const loggerName = 'gregor.audit'

/** Changes of different things that are told within a second. */
const CHANGES_MAX = 1000

/** Where lines go besides the log. */
interface AuditSink {
  add(fields: object, message: string): void
}

/** Who wanted to do what. */
export interface AuditEvent {
  /** Type and name: 'User:alice'. For a refused login that is the name that the client gave. */
  readonly principal: string
  readonly address: string
  readonly port: number
  readonly listener: string
  readonly operation: string
  /** Type and name: 'topic orders'. */
  readonly resource: string
  /** What else an auditor wants to know; never a secret. */
  readonly details?: string | undefined
}

type Client = Pick<ClientConnection, 'principal' | 'remoteAddress' | 'remotePort' | 'listener'>

/** Who is at the other end of a connection. */
export function actor({
  principal,
  remoteAddress: address,
  remotePort: port,
  listener
}: Client): Pick<AuditEvent, 'principal' | 'address' | 'port' | 'listener'> {
  return { principal, address, port, listener }
}

/** Tells in one form what clients were refused, and what they changed in the cluster. A client in a loop gets one line a second. */
export class AuditLog {
  readonly #refusals: LogLimiter
  readonly #changes: LogLimiter

  /** `topic` gets the same lines, whatever the level of the logger. */
  constructor({
    loggers,
    clock,
    topic
  }: {
    readonly loggers: LoggerTree
    readonly clock: Clock
    readonly topic?: AuditSink | undefined
  }) {
    const own = loggers.of(loggerName).child({ logger: loggerName })
    const logger = topic === undefined ? own : alsoTo(topic, own)
    this.#refusals = new LogLimiter(logger, clock)
    this.#changes = new LogLimiter(logger, clock, { kindsMax: CHANGES_MAX })
  }

  /** `kind`: one line a second is enough for all refusals that are alike. */
  refused(kind: string, act: AuditEvent, message: string): void {
    this.#refusals.warn(kind, { ...act, outcome: 'refused' }, message)
  }

  /** The client could not show who it is. */
  refusedLogin(kind: string, client: Client, message: string): void {
    this.refused(kind, { ...actor(client), operation: 'LogIn', resource: `listener ${client.listener}` }, message)
  }

  /** `errorCode`: why nothing has changed. */
  changed(act: AuditEvent, errorCode: number): void {
    const { principal, operation, resource, details = '' } = act
    const done = errorCode === ErrorCode.NONE
    const outcome = done ? 'done' : errorInfo(errorCode).name
    // Nobody needs to know each thing that somebody in a loop cannot change.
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
