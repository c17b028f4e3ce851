import { setMaxListeners } from 'node:events'
import { addressText, type Clock, type HostPort, pause, type Random, randomUuid, type Scheduler } from '@gregor/base'
import { BrokerConnection, type ClientContext, Cluster, type Connection, handshake } from '@gregor/client'
import { type Link, type LinkHandlers, LinkWire } from '../../link-wire.ts'
import type { OpenLink } from './broker-end.ts'
import { type CallHandlers, Channel, Kind } from './channel.ts'

/**
 * The requests that a child process can make to its broker. Kafka requests are made on behalf of the job's owner or the
 * HTTP caller.
 */
export interface ChildContext extends ClientContext {
  /** Calls a handler that the broker registered for this process. Input and result are bytes, strings or JSON. */
  readonly call: (method: string, input?: unknown) => Promise<unknown>
}

interface ChildEndOptions {
  readonly write: (chunks: readonly Uint8Array[]) => void
  readonly handlers: CallHandlers
  readonly clientId: string
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
}

const REQUEST_TIMEOUT_MS = 10_000
const ownBroker: HostPort = { host: 'this broker', port: 0 }

/** The child's end of the bridge. */
export class ChildEnd {
  readonly channel: Channel
  readonly #options: ChildEndOptions
  readonly #links = new Map<number, LinkHandlers>()
  #lastLink = 0

  constructor(options: ChildEndOptions) {
    this.#options = options
    this.channel = new Channel({
      write: options.write,
      onLinkMessage: (kind, id, body) => {
        if (kind === Kind.frame) this.#links.get(id)?.onFrame(body)
        else this.#links.get(id)?.onEnd(body.toString())
      }
    })
    this.channel.handlers = options.handlers
  }

  /** Each context has its own connections and cached metadata. Release them with `cluster.close()`. */
  openContext(stopping: AbortSignal): ChildContext {
    const { clock, scheduler, random } = this.#options
    setMaxListeners(0, stopping)
    return {
      cluster: new Cluster({ bootstrap: [ownBroker], dial: (address) => this.#dial(address) }),
      clock,
      stopping,
      remark: () => {},
      // Yield to the event loop even after an abort, so that a loop that ignores the signal cannot block the socket.
      pause: (delayMs, until = stopping) => (until.aborted ? pause(scheduler, 0) : pause(scheduler, delayMs, until)),
      newId: () => randomUuid(random),
      call: (method, input) => this.channel.call(method, input)
    }
  }

  async #dial(address: HostPort): Promise<Connection> {
    const { clientId, scheduler } = this.#options
    const isOwn = address === ownBroker
    const request: OpenLink = isOwn ? {} : { address: { host: address.host, port: address.port } }
    const wire = new LinkWire({
      broker: isOwn ? 'of this process' : addressText(address),
      clientId,
      timeoutMs: REQUEST_TIMEOUT_MS,
      scheduler,
      open: (handlers) => this.#open(request, handlers)
    })
    try {
      return new BrokerConnection(wire, address, await handshake(wire, address))
    } catch (error) {
      wire.close()
      throw error
    }
  }

  #open(request: OpenLink, handlers: LinkHandlers): Link {
    const id = ++this.#lastLink
    this.#links.set(id, handlers)
    this.channel.send(Kind.open, id, Buffer.from(JSON.stringify(request)))
    return {
      send: (frame) => this.channel.send(Kind.frame, id, frame),
      close: () => {
        if (this.#links.delete(id)) this.channel.send(Kind.close, id)
      }
    }
  }
}
