import type { Socket } from 'node:net'
import { remoteText } from '@gregor/base'
import { TlsAcceptor, type TlsRefusal } from '@gregor/tls'
import { type PeerSecurity, whyNotANode } from '../peer-security.ts'

/** A client that could not prove that it is a node of this cluster. */
export interface RefusedClient extends TlsRefusal {
  readonly client: string
}

export interface PeerAcceptorOptions {
  readonly security: PeerSecurity
  /** Takes ownership of a connection from another node. */
  readonly onPeer: (socket: Socket) => void
  readonly onRefused: (client: RefusedClient) => void
}

/** Performs the TLS handshake, and then reads from a client only if that client is a node in this cluster. */
export class PeerAcceptor {
  readonly #options: PeerAcceptorOptions
  readonly #tls: TlsAcceptor

  constructor(options: PeerAcceptorOptions) {
    this.#options = options
    // The ALPN name of HTTP/2 (RFC 9113, 3.2). Without it, Node's server assumes an HTTP/1 client.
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

  /** Closes the connections that have not finished their handshake. */
  close(): void {
    this.#tls.close()
  }
}
