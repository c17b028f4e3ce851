import type { Socket } from 'node:net'
import { createServer, type Server, type TLSSocket } from 'node:tls'
import type { ListenerTls } from '../listener-tls.ts'
import { subjectName } from '../subject-name.ts'
import type { TlsParameters } from '../tls-parameters.ts'
import { badCertificate, tlsRefusal, type TlsRefusal } from '../tls-refusal.ts'

/** How long to wait for a client's first bytes. The handshake then gets the same amount of time. */
const HANDSHAKE_MS = 30_000

const TLS_HANDSHAKE = 0x16

export interface TlsOutcome {
  /** `user` is the principal of the client certificate, or undefined if the client presented none. */
  readonly secured: (socket: TLSSocket, user: string | undefined) => void
  readonly refused: (refusal: TlsRefusal) => void
}

export class TlsAcceptor {
  readonly #tls: ListenerTls
  readonly #server: Server
  readonly #handshaking = new Set<Socket>()
  /** The callbacks for each TCP connection. Node reports some failures only after the connection has closed. */
  readonly #outcomes = new WeakMap<Socket, TlsOutcome>()

  /** `protocols` lists the ALPN protocols that clients may request. By default, ALPN is not used. */
  constructor(tls: ListenerTls, { protocols }: { readonly protocols?: string[] } = {}) {
    this.#tls = tls
    const { clientAuth } = tls
    this.#server = createServer({
      ...tls.parameters,
      ...(protocols !== undefined && { ALPNProtocols: protocols }),
      handshakeTimeout: HANDSHAKE_MS,
      requestCert: clientAuth !== 'none',
      // If a certificate is required, the TLS layer sends an alert to any client that does not present one. A client
      // with an invalid certificate is always rejected.
      rejectUnauthorized: clientAuth === 'required'
    })
    allowPartialChains(this.#server, tls.parameters)
    tls.onReplaced((parameters) => {
      this.#server.setSecureContext(parameters)
      allowPartialChains(this.#server, parameters)
    })
    this.#server.on('secureConnection', (socket) => this.#identify(socket))
    this.#server.on('tlsClientError', ({ code, message }: NodeJS.ErrnoException, socket) => {
      const { authorizationError } = socket as { readonly authorizationError: unknown }
      this.#take(socket)?.refused(tlsRefusal({ authorizationError: textOf(authorizationError), code, message }))
    })
  }

  /** Waits for the client's first bytes. If they are plaintext, `clearText` returns the reason for the rejection. */
  accept(socket: Socket, outcome: TlsOutcome, clearText: (first: Buffer) => TlsRefusal): void {
    this.#watch(socket)
    const giveUp = (): void => void socket.destroy()
    socket.setTimeout(HANDSHAKE_MS, giveUp)
    socket.once('data', (first) => {
      socket.setTimeout(0, giveUp)
      socket.pause()
      if (first[0] === TLS_HANDSHAKE) {
        socket.unshift(first)
        this.#handshake(socket, outcome)
        return
      }
      outcome.refused(clearText(first))
      socket.destroy()
    })
  }

  /** Starts the handshake with a client that is known to use TLS. The caller must not have consumed any bytes. */
  secure(socket: Socket, outcome: TlsOutcome): void {
    this.#watch(socket)
    this.#handshake(socket, outcome)
  }

  close(): void {
    for (const socket of this.#handshaking) socket.destroy()
  }

  /** Tracks a socket until its handshake ends. Ignores errors, because health checks connect and send nothing. */
  #watch(socket: Socket): void {
    this.#handshaking.add(socket)
    socket.once('close', () => this.#handshaking.delete(socket))
    socket.on('error', () => {})
  }

  #handshake(socket: Socket, outcome: TlsOutcome): void {
    this.#outcomes.set(socket, outcome)
    this.#server.emit('connection', socket)
  }

  #identify(socket: TLSSocket): void {
    const outcome = this.#take(socket)
    // The connection was closed in the meantime.
    if (outcome === undefined) return
    const refuse = (refusal: TlsRefusal): void => {
      outcome.refused(refusal)
      socket.destroy()
    }
    const certificate = socket.getPeerX509Certificate()
    if (certificate === undefined) return outcome.secured(socket, undefined)
    const user = this.#tls.userOf(certificate)
    if (!socket.authorized)
      return refuse(badCertificate(textOf(socket.authorizationError) ?? '', subjectName(certificate)))
    if (!user.ok)
      return refuse({
        reason: 'no principal',
        what: `presented a certificate that does not map to a principal: ${user.error}`
      })
    outcome.secured(socket, user.value)
  }

  #take(socket: TLSSocket): TlsOutcome | undefined {
    // Node clears the address of a failed socket, so `_parent` is the only way to find the underlying TCP connection.
    const { _parent: below } = socket as unknown as { readonly _parent: Socket }
    const outcome = this.#outcomes.get(below)
    this.#outcomes.delete(below)
    this.#handshaking.delete(below)
    return outcome
  }
}

interface ServerInternals {
  readonly _sharedCreds: { readonly context: { setAllowPartialTrustChain(): void } }
}

/** `connect` and `createSecureContext` honor this option, but Node's TLS server does not pass it to its context. */
function allowPartialChains(server: Server, { allowPartialTrustChain }: TlsParameters): void {
  const { _sharedCreds: credentials } = server as unknown as ServerInternals
  if (allowPartialTrustChain === true) credentials.context.setAllowPartialTrustChain()
}

const textOf = (error: unknown): string | undefined => (typeof error === 'string' ? error : undefined)
