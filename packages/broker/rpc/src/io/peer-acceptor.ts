import type { Socket } from 'node:net'
import { remoteText } from '@gregor/base'
import { TlsAcceptor, type TlsRefusal } from '@gregor/tls'
import { type PeerSecurity, whyNotANode } from '../peer-security.ts'

/** A client that has not proved that it is a node of this cluster. */
export interface RefusedClient extends TlsRefusal {
  /** `host:port` of the client. */
  readonly client: string
}

export interface PeerAcceptorOptions {
  readonly security: PeerSecurity
  /** Takes over the connection of a node. */
  readonly onPeer: (socket: Socket) => void
  /** Called when a client was disconnected. */
  readonly onRefused: (client: RefusedClient) => void
}

/** Does the TLS handshake with clients. Nothing else is read from one that is no node of this cluster. */
export class PeerAcceptor {
  readonly #options: PeerAcceptorOptions
  readonly #tls: TlsAcceptor

  constructor(options: PeerAcceptorOptions) {
    this.#options = options
    // The name of HTTP/2 in TLS (RFC 9113, 3.2): without it Node's server takes the client for one of HTTP/1.
    this.#tls = new TlsAcceptor(options.security.tls, { protocols: ['h2'] })
  }

  accept(socket: Socket): void {
    const { security, onPeer, onRefused } = this.#options
    const client = remoteText(socket)
    this.#tls.secure(socket, {
      secured: (secured, user) => {
        const why = user === undefined ? 'presented no certificate' : whyNotANode(security, user)
        if (why === undefined) return onPeer(secured)
        secured.destroy()
        onRefused({ client, reason: 'no node', what: why })
      },
      refused: (refusal) => onRefused({ client, ...refusal })
    })
  }

  /** Closes the connections whose handshake is not over. */
  close(): void {
    this.#tls.close()
  }
}
