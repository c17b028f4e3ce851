import { pause } from '@gregor/base'
import type { BrokerInside } from '@gregor/kafka-api'
import { anonymousPrincipal, principalText } from '@gregor/metadata'
import type { Client } from '../acting/link.ts'
import { HttpError } from '../http-error.ts'
import type { HttpNode } from '../http-node.ts'
import type { Headers } from '../message.ts'
import type { Route } from '../route.ts'
import { isFromConsole } from './browser-rules.ts'
import { ConsoleSessions, SESSION_MS, type SessionQuorum } from './console-sessions.ts'
import { cookieOf, type Ticket, ticketIn } from './cookies.ts'
import { forwardedOf } from './forwarded.ts'
import { type Arrival, certifiedUser, type KafkaListener, listenersFor } from './listeners.ts'
import { passwordMechanisms, Passwords } from './passwords.ts'

export interface Login {
  /** Whether the login is still valid, as far as this broker knows. */
  readonly isValid: () => boolean
  /** Resolves with false if the login may have ended without this broker's knowledge. */
  readonly isCurrent?: () => Promise<boolean>
}

export interface Visit {
  readonly client: Client
  readonly isGuest: boolean
  /** Undefined if the client has no login that could end. */
  readonly login: Login | undefined
  readonly canLogIn: boolean
  /** Resolves with a Set-Cookie header, or fails with 401. */
  readonly logIn: (user: string, password: string) => Promise<string>
  /** Ends the session. Resolves with a Set-Cookie header, and with the principal that the client has afterwards. */
  readonly logOut: () => Promise<{ readonly cookie: string; readonly principal: string | undefined }>
}

interface AdmissionOptions {
  readonly node: Pick<HttpNode, 'nodeId' | 'config' | 'metadata' | 'clock' | 'scheduler' | 'random'>
  readonly broker: Pick<BrokerInside, 'audit' | 'scramUsers' | 'saslOf'>
  readonly listeners: readonly KafkaListener[]
  readonly quorum: SessionQuorum
}

interface Peer {
  readonly arrival: Arrival
  readonly listeners: readonly KafkaListener[]
  readonly isConsole: boolean
}

interface Identity {
  readonly principal: string
  readonly listener: KafkaListener
  readonly login?: Login
}

const NAME_LENGTH_MAX = 200

export class Admission {
  readonly #options: AdmissionOptions
  readonly #passwords: Passwords
  readonly #sessions: ConsoleSessions
  readonly #onLogout: () => void

  constructor(options: AdmissionOptions, onLogout: () => void) {
    this.#options = options
    this.#passwords = new Passwords(options.broker.scramUsers, options.node.random)
    this.#sessions = new ConsoleSessions(options.node, options.quorum)
    this.#onLogout = onLogout
  }

  /** Fails with 401 or 403 unless the client is allowed to access the route. */
  async visit(route: Route, headers: Headers, arrival: Arrival): Promise<Visit> {
    const isNamed = this.#options.node.config.values['http.listener.names'].length > 0
    const listeners = listenersFor(arrival, this.#options.listeners, isNamed)
    const peer = { arrival, listeners, isConsole: isFromConsole(route, headers) }
    const { clusterId } = this.#options.node.metadata.image
    const ticket = peer.isConsole ? ticketIn(headers['cookie'], clusterId) : undefined
    const identity =
      (await this.#bySession(peer, ticket)) ?? (await this.#byHeader(peer, headers)) ?? withoutLogin(peer)
    if (identity === undefined && route.access !== 'guests') throw unauthorized(peer, howToLogIn(peer))
    const isSecure =
      arrival.tls !== undefined || forwardedOf(headers).isHttps || headers['origin']?.startsWith('https:') === true
    const cookie = (of?: Ticket): string => cookieOf(of, { clusterId, lifetimeMs: SESSION_MS, isSecure })
    return {
      client: clientOf(peer, identity ?? { principal: anonymousPrincipal, listener: listeners[0]! }),
      isGuest: identity === undefined,
      login: identity?.login,
      canLogIn: takesPasswords(peer),
      logIn: async (user, password) => {
        const { listener } = await this.#byPassword(peer, user, password)
        return cookie(await this.#sessions.open(user, this.#passwords.versionOf(listener, user)!))
      },
      logOut: async () => {
        if (ticket !== undefined && takesPasswords(peer)) await this.#sessions.end(ticket)
        this.#onLogout()
        return { cookie: cookie(), principal: withoutLogin(peer)?.principal }
      }
    }
  }

  async #bySession({ listeners }: Peer, ticket: Ticket | undefined): Promise<Identity | undefined> {
    if (ticket === undefined) return undefined
    const isOpenAt = (listener: KafkaListener): boolean =>
      this.#sessions.isOpen(ticket, this.#passwords.versionOf(listener, ticket.user))
    const listener = listeners.find(isOpenAt)
    if (listener === undefined) return undefined
    const login = { isValid: () => isOpenAt(listener), isCurrent: () => this.#sessions.isCurrent(ticket) }
    if (!(await login.isCurrent()) || !login.isValid()) return undefined
    return { principal: principalOf(ticket.user), listener, login }
  }

  /** Ignores credentials if no listener requires them, because schema registry clients often send them anyway. */
  async #byHeader(peer: Peer, { authorization = '' }: Headers): Promise<Identity | undefined> {
    const [scheme = '', value = ''] = authorization.split(/ +/)
    if (scheme.toLowerCase() === 'bearer' && takesTokens(peer)) return this.#byToken(peer, value)
    if (scheme.toLowerCase() !== 'basic' || !takesPasswords(peer)) return undefined
    const [user = '', ...rest] = Buffer.from(value, 'base64').toString().split(':')
    return this.#byPassword(peer, user, rest.join(':'))
  }

  async #byPassword(peer: Peer, user: string, password: string): Promise<Identity> {
    const passwords = this.#passwords
    const address = peer.arrival.remoteAddress
    const listener = await passwords.listenerOf(peer.listeners, { user, password, address })
    if (listener === undefined) return this.#reject(peer, user, 'The user name or the password is wrong')
    const version = passwords.versionOf(listener, user)
    const isValid = (): boolean => passwords.versionOf(listener, user) === version
    return { principal: principalOf(user), listener, login: { isValid } }
  }

  async #byToken(peer: Peer, token: string): Promise<Identity> {
    const { broker, node } = this.#options
    let rejection = { user: undefined as string | undefined, why: 'The token is not valid' }
    for (const listener of peer.listeners) {
      const mechanism = broker.saslOf(listener.name)?.mechanisms.find(({ name }) => name === 'OAUTHBEARER')
      const step = await mechanism?.begin()(Buffer.from(`n,,\u0001auth=Bearer ${token}\u0001\u0001`))
      if (step?.type === 'refused') rejection = step
      if (step?.type !== 'authenticated') continue
      const endMs = node.clock.monotonicMs() + (step.validMs ?? Infinity)
      return { principal: principalOf(step.user), listener, login: { isValid: () => node.clock.monotonicMs() < endMs } }
    }
    return this.#reject(peer, rejection.user, rejection.why)
  }

  async #reject(peer: Peer, user: string | undefined, why: string): Promise<never> {
    const { broker, node } = this.#options
    const listener = peer.listeners.find(({ sasl }) => sasl !== undefined) ?? peer.listeners[0]!
    const principal = user === undefined ? anonymousPrincipal : principalOf(user.slice(0, NAME_LENGTH_MAX))
    const client = clientOf(peer, { principal, listener })
    broker.audit.refusedLogin(`HTTP ${client.remoteAddress}`, client, `A client could not log in over HTTP: ${why}`)
    const delayMs = listener.sasl?.failureDelayMs ?? 0
    if (delayMs > 0) await pause(node.scheduler, delayMs)
    throw unauthorized(peer, `${why}.`)
  }
}

const principalOf = (user: string): string => principalText('User', user)

const takesPasswords = ({ listeners }: Peer): boolean =>
  listeners.some((listener) => passwordMechanisms(listener).length > 0)

const takesTokens = ({ listeners }: Peer): boolean =>
  listeners.some(({ sasl }) => sasl?.mechanisms.some(({ name }) => name === 'OAUTHBEARER'))

/**
 * If a listener allows access without a login, this returns the user from the client certificate, or the anonymous
 * principal if there is no such user.
 */
function withoutLogin({ listeners, arrival }: Peer): Identity | undefined {
  const open = listeners.filter(({ sasl }) => sasl === undefined)
  const listener = open.find(({ name }) => name === arrival.tls?.listener) ?? open[0]
  if (listener === undefined) return undefined
  const user = certifiedUser(listener, arrival)
  return { principal: user === undefined ? anonymousPrincipal : principalOf(user), listener }
}

function clientOf({ arrival, isConsole }: Peer, { principal, listener }: Identity): Client {
  const { remoteAddress, remotePort } = arrival
  const clientId = isConsole ? 'gregor-console' : 'gregor-http'
  return { principal, remoteAddress, remotePort, listener: listener.name, clientId }
}

function howToLogIn(peer: Peer): string {
  return takesPasswords(peer)
    ? 'Log in with the name and password of a Kafka user, for example with curl --user NAME.'
    : 'Log in with a token: send the header Authorization: Bearer TOKEN.'
}

/** Do not send an auth challenge to the console. The browser would show its own dialog instead of the login form. */
function unauthorized(peer: Peer, message: string): HttpError {
  const challenge = takesPasswords(peer) ? 'Basic realm="Gregor", charset="UTF-8"' : 'Bearer realm="Gregor"'
  return new HttpError(401, message, {
    code: 40_101,
    headers: peer.isConsole ? {} : { 'www-authenticate': challenge }
  })
}
