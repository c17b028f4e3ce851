import { asError, type HostPort } from '@gregor/base'
import type { Link, LinkHandlers } from '../../link-wire.ts'
import { type CallHandlers, Channel, Kind } from './channel.ts'

/** The body of an `open` message. Without an address, the connection goes to the child's own broker. */
export interface OpenLink {
  readonly address?: HostPort
}

/** What a child process may do. */
export interface ChildAccess {
  /** Kafka requests are made on behalf of this caller. Without one, they fail. */
  readonly caller?: { openLink(address: HostPort | undefined, clientId: string, handlers: LinkHandlers): Link }
  /** Either thread of the process can call these handlers. */
  readonly handlers?: CallHandlers
}

interface BrokerEndOptions {
  readonly write: (chunks: readonly Uint8Array[]) => void
  readonly clientId: string
}

/** The broker's end of the bridge. It relays the child's Kafka connections on behalf of a caller. */
export class BrokerEnd {
  readonly channel: Channel
  readonly #clientId: string
  readonly #links = new Map<number, Link>()
  #caller: ChildAccess['caller']

  constructor({ write, clientId }: BrokerEndOptions) {
    this.#clientId = clientId
    this.channel = new Channel({
      write,
      onLinkMessage: (kind, id, body) => {
        if (kind === Kind.frame) this.#links.get(id)?.send(body)
        else if (kind === Kind.open) this.#open(id, JSON.parse(body.toString()) as OpenLink)
        else this.#close(id)
      }
    })
  }

  /** Closes the connections of the previous caller. */
  grant({ caller, handlers = {} }: ChildAccess): void {
    this.channel.handlers = handlers
    this.#caller = caller
    for (const id of this.#links.keys()) this.#end(id, 'the request has ended')
  }

  #open(id: number, { address }: OpenLink): void {
    this.#close(id)
    if (this.#caller === undefined) return this.#end(id, 'the request has ended')
    try {
      const link = this.#caller.openLink(address, this.#clientId, {
        onFrame: (frame) => this.channel.send(Kind.frame, id, frame),
        onEnd: (why) => this.#end(id, why)
      })
      this.#links.set(id, link)
    } catch (error) {
      this.#end(id, asError(error).message)
    }
  }

  #end(id: number, why: string): void {
    this.#close(id)
    this.channel.send(Kind.close, id, Buffer.from(why))
  }

  #close(id: number): void {
    const link = this.#links.get(id)
    this.#links.delete(id)
    link?.close()
  }
}
