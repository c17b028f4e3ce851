import { setMaxListeners } from 'node:events'
import { asError, onAbort, within } from '@gregor/base'
import { type BrokerInside, LogLimiter } from '@gregor/kafka-api'
import { brokerPrincipal, kinds } from '@gregor/metadata'
import { callNameIn, type NodeCall, replyTo, SOURCE_CALL_PREFIX, urlOfCall } from '@gregor/runtime/calls'
import { Admission, type Login } from '../access/admission.ts'
import { checkBrowserRules, isAdminApi, isFromConsole } from '../access/browser-rules.ts'
import type { SessionQuorum } from '../access/console-sessions.ts'
import type { Arrival, KafkaListener } from '../access/listeners.ts'
import { visits } from '../access/session-routes.ts'
import { Callers } from '../acting/callers.ts'
import type { Client } from '../acting/link.ts'
import { type AcceptedRelay, type OpenRelay, Relay } from '../acting/relay.ts'
import { pingRequest } from '../caller.ts'
import { type HttpResponse, json, type WholeResponse, whole } from '../response.ts'
import { errorResponse, HttpError, httpErrorOf } from '../http-error.ts'
import type { HttpNode } from '../http-node.ts'
import { pathOf } from '../message.ts'
import { httpMetrics } from '../metrics.ts'
import type { CallContext, HttpRequest } from '../request.ts'
import type { Route } from '../route.ts'
import { Bodies, requirePlainBody } from './bodies.ts'
import { type Incoming, requestOf } from './exchange.ts'
import { Parts, stops } from './parts.ts'
import { type Match, Router, unknownPath } from './router.ts'

export interface HttpServiceOptions {
  readonly node: Omit<HttpNode, 'self' | 'actForJob' | 'stopping' | 'part' | 'authorizer' | 'memory'>
  readonly broker: BrokerInside
  readonly listeners: readonly KafkaListener[]
  /** Returns the reason why the node is not serving Kafka clients, or undefined if it is. */
  readonly whyNotServing: () => string | undefined
  readonly openRelay: OpenRelay
  readonly quorum: SessionQuorum
  /** Returns -1 if there is no active controller. */
  readonly controllerId: () => number
  /** Returns a list that includes the call with this name, if there is one. */
  readonly loadCalls: (name: string) => Promise<readonly NodeCall<CallContext>[]>
  /** Called when the first request arrives. */
  readonly loadRoutes: () => Promise<readonly Route[]>
  readonly streamsMax: number
}

/** At shutdown, requests get this much time to finish. Each `Part` then gets the same amount of time to close. */
const GRACE_MS = 1000
/** The interval at which a running request checks whether its login has expired. */
const LOGIN_CHECK_MS = 1000

const notReady = ({ nodeId }: HttpNode, why: string): HttpError =>
  new HttpError(503, `Broker ${nodeId} is not ready yet (${why}). Try again, or use another broker.`)

/** Serves a node's routes. For each request, it finds the route, checks the client's access and calls the handler. */
export class HttpService {
  readonly node: HttpNode
  readonly #options: HttpServiceOptions
  readonly #stop = new AbortController()
  readonly #parts = new Parts()
  readonly #inFlight = new Map<Incoming, Promise<unknown>>()
  /** The running requests that have a login. Those that are `isPrompt` end as soon as the login does. */
  readonly #logins = new Map<Incoming, { readonly login: Login; isPrompt: boolean }>()
  readonly #admission: Admission
  readonly #relay: Relay
  readonly #callers: Callers
  readonly #bodies: Bodies
  readonly #log: LogLimiter
  #router: Promise<Router> | undefined
  #streams = 0

  constructor(options: HttpServiceOptions) {
    const { node, broker, listeners, controllerId } = options
    this.#options = options
    this.#relay = new Relay({ ...options, answer: (...question) => this.#respondToBroker(...question) })
    const listener = listeners[0]?.name ?? ''
    const self = { principal: brokerPrincipal, remoteAddress: '', remotePort: 0, listener, clientId: 'gregor' }
    this.#callers = new Callers({ node, broker, relay: this.#relay, self, controllerId })
    this.node = {
      ...node,
      authorizer: broker.authorizer,
      memory: broker.memory,
      self: this.#callers.of(self),
      actForJob: ({ owner, ownerAddress }, jobResources) =>
        this.#callers.of({ ...self, principal: owner, remoteAddress: ownerAddress, jobResources }),
      stopping: this.#stop.signal,
      part: (part) => this.#parts.of(part, this.node)
    }
    setMaxListeners(0, this.#stop.signal)
    this.#admission = new Admission(options, () => this.#checkLogins())
    this.#bodies = new Bodies(this.node)
    this.#log = new LogLimiter(node.logger, node.clock)
    node.metadata.onDelta((delta) => {
      if ([kinds.scramCredentials, kinds.consoleSessions].some((kind) => kind.changedIn(delta).length > 0))
        this.#checkLogins()
    })
    node.metrics.onScrape(() => node.metrics.gauge(httpMetrics.streams).set(this.#streams))
  }

  /** Responds to a client through `send`. The promise rejects if the response has started but cannot be completed. */
  serve(incoming: Incoming, arrival: Arrival, send: (response: HttpResponse) => Promise<void>): Promise<void> {
    return this.#track(incoming, async () => {
      const response = await this.#respondToClient(incoming, arrival)
      await send(response).catch((error: unknown) => {
        throw this.#httpError(error, incoming)
      })
    })
  }

  /** Only the calls that are meant for links can be reached in this way. */
  async answerLink(client: Client, name: string, body: string): Promise<WholeResponse> {
    if (!name.startsWith(SOURCE_CALL_PREFIX)) return whole(errorResponse(unknownPath(name)))
    return this.#relay
      .ask(this.node.nodeId, client, { method: 'POST', url: urlOfCall(name), body })
      .catch((error: unknown) => whole(errorResponse(new HttpError(503, asError(error).message))))
  }

  acceptRelay(stream: AcceptedRelay): void {
    this.#relay.accept(stream)
  }

  /** Ends all streams and gives the other requests a grace period. Then closes every `Part` that a route has opened. */
  async close(): Promise<void> {
    const { scheduler } = this.node
    this.#stop.abort()
    await within(scheduler, GRACE_MS, Promise.allSettled(this.#inFlight.values()))
    for (const { end } of this.#inFlight.keys()) end.abort()
    await within(scheduler, GRACE_MS, this.#parts.close(this.node))
    this.#relay.close()
  }

  #track<Result>(incoming: Incoming, work: () => Promise<Result>): Promise<Result> {
    const done = work().finally(() => {
      this.#inFlight.delete(incoming)
      incoming.end.abort()
    })
    this.#inFlight.set(incoming, done)
    return done
  }

  async #respondToClient(incoming: Incoming, arrival: Arrival): Promise<HttpResponse> {
    const { clock, metrics } = this.node
    const startMs = clock.monotonicMs()
    let route = 'none'
    let response: HttpResponse
    try {
      const match = await this.#find(incoming)
      route = `${match.route.method} ${match.route.path}`
      response = await match.route.handle(await this.#admit(incoming, match, arrival))
      if (typeof response.body === 'function') this.#countStream(incoming)
    } catch (error) {
      response = errorResponse(this.#httpError(error, incoming))
    }
    metrics.counter(httpMetrics.requests, { route, status: String(response.status) }).inc()
    metrics.histogram(httpMetrics.seconds, { route }).observe((clock.monotonicMs() - startMs) / 1000)
    return response
  }

  #respondToBroker(incoming: Incoming, client: Client, body: Buffer): Promise<WholeResponse> {
    return this.#track(incoming, async () => {
      if (incoming.url === pingRequest.url) return whole(json({}))
      try {
        const name = callNameIn(incoming.url)
        if (name !== undefined) return whole(await this.#respondToCall(name, incoming, client, body))
        const match = await this.#find(incoming)
        this.#checkServing(match.route, incoming)
        return whole(await match.route.handle(this.#requestOf(incoming, match, client, { isForwarded: true })))
      } catch (error) {
        return whole(errorResponse(this.#httpError(error, incoming)))
      }
    })
  }

  /** Calls bypass the routes and the memory for request bodies, so that links need neither. */
  async #respondToCall(name: string, incoming: Incoming, client: Client, body: Buffer): Promise<HttpResponse> {
    const { node } = this
    const calls = await this.#options.loadCalls(name).catch((error: unknown) => {
      throw notReady(node, asError(error).message)
    })
    const call = calls.find((known) => known.name === name)
    if (call === undefined) throw unknownPath(incoming.url)
    if (node.stopping.aborted) throw stops(node)
    // A dedicated controller never serves clients.
    const why = call.runsOn === 'controller' ? undefined : this.#options.whyNotServing()
    if (why !== undefined) throw notReady(node, why)
    const context = { node, caller: this.#callers.of(client) }
    return json(await replyTo(call, context, body, (error) => this.#httpError(error, incoming)))
  }

  async #find({ method, url }: Incoming): Promise<Match> {
    const router = await (this.#router ??= this.#options.loadRoutes().then((routes) => new Router(routes)))
    if (this.#stop.signal.aborted) throw stops(this.node)
    return router.find(method, pathOf(url))
  }

  async #admit(incoming: Incoming, match: Match, arrival: Arrival): Promise<HttpRequest> {
    const { route } = match
    if (route.access === 'brokers') throw unknownPath(pathOf(incoming.url))
    checkBrowserRules(route, incoming, this.node)
    this.#checkServing(route, incoming)
    const visit = await this.#admission.visit(route, incoming.headers, arrival)
    requirePlainBody(incoming.headers)
    if (visit.login !== undefined) this.#endWithLogin(incoming, route, visit.login)
    const request = this.#requestOf(incoming, match, visit.client)
    visits.set(request, visit)
    return request
  }

  #requestOf(incoming: Incoming, match: Match, client: Client, { isForwarded = false } = {}): HttpRequest {
    const caller = this.#callers.of(client)
    return requestOf(incoming, match, { caller, isForwarded, node: this.node, bodies: this.#bodies })
  }

  /**
   * Until a broker is ready to serve requests, its users and ACLs may be stale. If authorization and SCRAM are both
   * disabled, requests from the console are allowed anyway, so that the console can show the problem.
   */
  #checkServing(route: Route, { headers }: Incoming): void {
    const { whyNotServing, broker } = this.#options
    const why = whyNotServing()
    if (why === undefined || (route.access === 'guests' && route.method === 'GET')) return
    if (isFromConsole(route, headers) && broker.authorizer === undefined && broker.scramUsers === undefined) return
    throw notReady(this.node, why)
  }

  #endWithLogin(incoming: Incoming, route: Route, login: Login): void {
    const { end, headers } = incoming
    const { scheduler } = this.node
    const check = async (): Promise<void> => {
      if ((await login.isCurrent?.()) === false || !login.isValid()) end.abort()
      if (!end.signal.aborted) timer = scheduler.after(LOGIN_CHECK_MS, () => void check())
    }
    let timer = scheduler.after(LOGIN_CHECK_MS, () => void check())
    // An administrative change may invalidate the caller's own login, but the caller should still get the response.
    const isPrompt = route.method === 'GET' || !(isAdminApi(route) || isFromConsole(route, headers))
    this.#logins.set(incoming, { login, isPrompt })
    onAbort(end.signal, () => {
      timer.cancel()
      this.#logins.delete(incoming)
    })
  }

  #checkLogins(): void {
    for (const [{ end }, { login, isPrompt }] of this.#logins) if (isPrompt && !login.isValid()) end.abort()
  }

  #countStream(incoming: Incoming): void {
    const { end } = incoming
    const watched = this.#logins.get(incoming)
    if (watched !== undefined) watched.isPrompt = true
    const { streamsMax } = this.#options
    if (this.#streams >= streamsMax) {
      throw new HttpError(
        503,
        `This broker has reached its limit of ${streamsMax} open streams. Close one, or use another broker.`
      )
    }
    this.#streams++
    const forget = onAbort(this.#stop.signal, () => end.abort())
    onAbort(end.signal, () => {
      this.#streams--
      forget()
    })
  }

  /** Converts the error for the client, and logs it if it is an internal error. */
  #httpError(error: unknown, { method, url, end }: Incoming): HttpError {
    const httpError = httpErrorOf(error)
    if (httpError === error || httpError.status !== 500) return httpError
    if (this.#stop.signal.aborted) return stops(this.node)
    if (!end.signal.aborted)
      this.#log.error('failed', { err: error, method, path: pathOf(url) }, 'An HTTP request failed')
    return httpError
  }
}
