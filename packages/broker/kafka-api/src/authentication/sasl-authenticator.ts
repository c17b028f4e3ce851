import { addressText, type Clock, type Logger, pause, type Scheduler } from '@gregor/base'
import { ApiKey, apiKeyInfo, ErrorCode, FRAME_SIZE_BYTES } from '@gregor/protocol'
import type { AuditLog } from '../audit/audit-log.ts'
import { REQUEST_BYTES_MIN } from '../network/frame-reader.ts'
import { kindOf } from '../network/log-limiter.ts'
import type {
  Dispatcher,
  PreparedRequest,
  RequestOrigin,
  RequestServer,
  ResponseFrame
} from '../requests/dispatcher.ts'
import { CloseConnection } from '../requests/request-context.ts'
import type { SaslMechanism } from './sasl-mechanism.ts'
import type { SaslSession } from './sasl-session.ts'

export interface SaslListener {
  /** The mechanisms, in the order in which they are advertised to clients. */
  readonly mechanisms: readonly SaslMechanism[]
  /** `connection.failed.authentication.delay.ms`, which slows down password guessing (KIP-306). */
  readonly failureDelayMs: number
  /** The value of `sasl.server.max.receive.size`. */
  readonly frameBytesMax: number
}

export interface SaslAuthenticatorOptions {
  readonly listener: SaslListener
  readonly session: SaslSession
  readonly dispatcher: Dispatcher
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Pick<Logger, 'debug'>
  readonly audit: AuditLog
  /** Counts successful logins, as well as connections that were closed without a login. */
  readonly onLogin: (succeeded: boolean) => void
  /** Closes the connection. `why` completes the sentence "The client …". */
  readonly close: (why: string) => void
}

const LOGIN_KEYS: ReadonlySet<number> = new Set([ApiKey.SaslHandshake, ApiKey.SaslAuthenticate])

const notLoggedIn = {
  errorCode: ErrorCode.ILLEGAL_SASL_STATE,
  errorMessage: 'This listener requires authentication: set security.protocol and sasl.mechanism'
}

/** Passes a connection's requests to the dispatcher only if the current login state allows them. */
export class SaslAuthenticator implements RequestServer {
  readonly #options: SaslAuthenticatorOptions
  #stopWatching: (() => void) | undefined

  constructor(options: SaslAuthenticatorOptions) {
    this.#options = options
  }

  /** A raw token can be shorter than any request, so the minimum size does not apply to it. */
  get frameBytesMin(): number {
    return this.#options.session.awaitsRawToken ? 0 : REQUEST_BYTES_MIN
  }

  /** Undefined after the client has logged in. The normal size limit applies from then on. */
  get frameBytesMax(): number | undefined {
    const { session, listener } = this.#options
    return session.login === undefined ? listener.frameBytesMax : undefined
  }

  prepare(frame: Buffer, origin: RequestOrigin): PreparedRequest {
    const { session, dispatcher, clock } = this.#options
    if (session.awaitsRawToken) return this.#logsIn({ run: () => this.#respondToRawToken(frame) }, origin)
    const apiKey = frame.readInt16BE(0)
    if (LOGIN_KEYS.has(apiKey)) return this.#logsIn(dispatcher.prepare(frame, origin), origin)
    if (apiKey === ApiKey.ApiVersions || session.serves(clock.monotonicMs())) return dispatcher.prepare(frame, origin)
    return this.#logsIn({ run: () => this.#refuse(frame, origin) }, origin)
  }

  /** Wraps one step of a login. The step may complete the login or close the connection. */
  #logsIn(request: Omit<PreparedRequest, 'pipelined'>, origin: RequestOrigin): PreparedRequest {
    const run = (): Promise<ResponseFrame> => this.#step(request, origin)
    return { pipelined: false, run, leaving: () => request.leaving?.(), sent: () => request.sent?.() }
  }

  async #step(request: Pick<PreparedRequest, 'run'>, origin: RequestOrigin): Promise<ResponseFrame> {
    const { session, listener, scheduler, onLogin } = this.#options
    const before = session.login
    const response = await request.run()
    if (session.ending !== undefined) {
      onLogin(false)
      this.#refused(origin, session.ending)
      await pause(scheduler, listener.failureDelayMs)
      throw new CloseConnection(session.ending, { response, isLogged: true })
    }
    if (session.login !== before) this.#loggedIn(origin, before === undefined)
    return response
  }

  #refused({ connection }: RequestOrigin, why: string): void {
    const { session, audit } = this.#options
    const client = { ...connection, principal: session.refusedPrincipal }
    audit.refusedLogin(kindOf(why), client, `Closed a connection: the client ${why}`)
  }

  #loggedIn({ connection, onGone }: RequestOrigin, first: boolean): void {
    const { session, logger, onLogin, close } = this.#options
    const { user, mechanism, byToken, watchRevocation } = session.login!
    onLogin(true)
    if (first) onGone(() => this.#stopWatching?.())
    // A client may re-authenticate with a different credential, such as a new token or its password.
    this.#stopWatching?.()
    const why = byToken ? 'whose delegation token has expired or was removed' : 'whose account was removed'
    this.#stopWatching = watchRevocation?.(() => close(`is ${JSON.stringify(user)}, ${why}`))
    if (!first) return
    const client = addressText({ host: connection.remoteAddress, port: connection.remotePort })
    logger.debug({ user, mechanism: mechanism.name, listener: connection.listener, client }, 'a client has logged in')
  }

  /** Used after SaslHandshake v0, where a failure is signaled by closing the connection. */
  async #respondToRawToken(token: Buffer): Promise<ResponseFrame> {
    const { session, clock } = this.#options
    const { authBytes } = await session.authenticate(token, clock)
    if (session.ending !== undefined) return undefined
    const size = Buffer.alloc(FRAME_SIZE_BYTES)
    size.writeInt32BE(authBytes.length)
    return [size, authBytes]
  }

  #refuse(frame: Buffer, origin: RequestOrigin): ResponseFrame {
    const { session, dispatcher } = this.#options
    const apiKey = frame.readInt16BE(0)
    session.refuse(apiKeyInfo(apiKey)?.name ?? `a request with API key ${apiKey}`)
    try {
      return dispatcher.refuse(frame, origin, notLoggedIn)
    } catch {
      // A request that cannot be decoded gets no response.
      return undefined
    }
  }
}
