import { Readable } from 'node:stream'
import { onAbort, within } from '@gregor/base'
import type { PeerConnection, PeerHandlers, RelayedHeader, RelayedQuestion } from '@gregor/rpc'
import type { Link, LinkHandlers } from '@gregor/runtime/link-wire'
import { bytesOf, type WholeResponse } from '../response.ts'
import type { BrokerRequest } from '../caller.ts'
import { HttpError } from '../http-error.ts'
import type { HttpNode } from '../http-node.ts'
import type { Headers } from '../message.ts'
import type { Incoming } from '../serving/exchange.ts'
import type { Client } from './link.ts'
import { LocalLink, type LocalLinkPorts } from './local-link.ts'

/** Returns undefined if the node does not exist. */
export type OpenRelay = (nodeId: number) => ReturnType<PeerConnection['relay']> | undefined
export type AcceptedRelay = Parameters<PeerHandlers['relay']>[0]

interface RelayOptions {
  readonly node: LocalLinkPorts['node'] & Pick<HttpNode, 'nodeId'>
  readonly broker: LocalLinkPorts['broker']
  readonly whyNotServing: () => string | undefined
  readonly openRelay: OpenRelay
  /** Never rejects. */
  readonly answer: (incoming: Incoming, client: Client, body: Buffer) => Promise<WholeResponse>
}

const TIMEOUT_MS_BY_DEFAULT = 30_000
/** These headers are meant only for the broker that received the request, so they are not forwarded. */
const privateHeaders = new Set(['authorization', 'cookie', 'connection'])

/**
 * Connects to any broker on behalf of a client. The relay calls the local broker directly, and it reaches other brokers
 * over gRPC. It also serves the streams that other brokers relay to this broker.
 */
export class Relay {
  readonly #options: RelayOptions
  readonly #pauses = new Map<string, number>()
  /** Callbacks that close the open links to this broker. */
  readonly #enders = new Set<() => void>()
  #isClosed = false

  constructor(options: RelayOptions) {
    this.#options = options
  }

  link(broker: number, client: Client, handlers: LinkHandlers): Link {
    if (broker === this.#options.node.nodeId || this.#isClosed) return this.#linkHere(client, handlers)
    const stream = this.#options.openRelay(broker)
    if (stream === undefined) return this.#refused(handlers, unknownNode)
    stream.listen({
      onMessage: ({ frame, failure }) => (failure === '' ? handlers.onFrame(bytesOf(frame)) : handlers.onEnd(failure)),
      onEnd: (end) => handlers.onEnd(end.message)
    })
    stream.send({ client })
    return { send: (frame) => void stream.send({ frame }), close: () => stream.close() }
  }

  /** Calls an HTTP route on a broker. Throws a 503 error if the broker does not respond. */
  async ask(broker: number, client: Client, asked: BrokerRequest): Promise<WholeResponse> {
    const { node } = this.#options
    const { method, url, origin = '', headers = {}, body = '', timeoutMs = TIMEOUT_MS_BY_DEFAULT } = asked
    const question = { method, url, origin, headers: listOf(headers), body: bytesOf(body) }
    const end = new AbortController()
    const forget = onAbort(asked.signal, () => end.abort())
    const answering =
      broker === node.nodeId
        ? this.#askHere(client, question, end)
        : this.#askThere(broker, { client, question }, end.signal)
    const answer = (await within(node.scheduler, timeoutMs, answering)) ?? `timed out after ${timeoutMs} ms`
    forget()
    end.abort()
    if (typeof answer === 'string') throw new HttpError(503, `Broker ${broker} did not respond: ${answer}.`)
    return answer
  }

  accept(stream: AcceptedRelay): void {
    const end = new AbortController()
    const handlers: LinkHandlers = {
      onFrame: (frame) => stream.send({ frame }),
      onEnd: (failure) => stream.send({ failure })
    }
    const reply = (answer: WholeResponse): void =>
      void stream.send({ answer: { ...answer, headers: listOf(answer.headers) } })
    let link: Link | undefined
    stream.listen({
      onMessage: ({ client, question, frame }) => {
        if (client === undefined) link?.send(bytesOf(frame))
        else if (question === undefined) link ??= this.#linkHere(client, handlers)
        else void this.#askHere(client, question, end).then(reply)
      },
      onEnd: () => {
        link?.close()
        end.abort()
      }
    })
  }

  close(): void {
    this.#isClosed = true
    for (const end of this.#enders) end()
  }

  #linkHere(client: Client, handlers: LinkHandlers): Link {
    const why = this.#isClosed ? stops : this.#options.whyNotServing()
    if (why !== undefined) return this.#refused(handlers, why)
    const link = new LocalLink(client, handlers, { ...this.#options, pauses: this.#pauses })
    const close = (): void => {
      this.#enders.delete(end)
      link.close()
    }
    const end = (): void => {
      close()
      handlers.onEnd(stops)
    }
    this.#enders.add(end)
    return { send: (frame) => link.send(frame), close }
  }

  #refused({ onEnd }: LinkHandlers, why: string): Link {
    this.#options.node.scheduler.defer(() => onEnd(why))
    return { send: () => {}, close: () => {} }
  }

  #askHere(client: Client, { headers, body, ...rest }: RelayedQuestion, end: AbortController): Promise<WholeResponse> {
    const chunks = (): AsyncIterable<Buffer> => Readable.from([bytesOf(body)])
    return this.#options.answer({ ...rest, headers: headersOf(headers), chunks, end }, client, bytesOf(body))
  }

  /** Returns the response, or the reason why there was no response. */
  #askThere(
    broker: number,
    message: { readonly client: Client; readonly question: RelayedQuestion },
    signal: AbortSignal
  ): Promise<WholeResponse | string> {
    return new Promise((resolve) => {
      const stream = this.#isClosed ? undefined : this.#options.openRelay(broker)
      if (stream === undefined) return resolve(this.#isClosed ? stops : unknownNode)
      stream.listen({
        onMessage: ({ answer, failure }) =>
          resolve(
            answer === undefined
              ? failure
              : { ...answer, headers: headersOf(answer.headers), body: bytesOf(answer.body) }
          ),
        onEnd: (end) => resolve(end.message)
      })
      stream.send(message)
      onAbort(signal, () => stream.close())
    })
  }
}

const stops = 'the broker is shutting down'
const unknownNode = 'it is not in the cluster'

function listOf(headers: Headers): RelayedHeader[] {
  return Object.entries(headers).flatMap(([name, value]) =>
    typeof value !== 'string' || privateHeaders.has(name) ? [] : [{ name, value }]
  )
}

function headersOf(list: readonly RelayedHeader[]): Headers {
  return Object.fromEntries(list.map(({ name, value }) => [name, value]))
}
