import type { Socket } from 'node:net'
import { createServer, type Server, type TLSSocket } from 'node:tls'
import type { ListenerTls } from '../listener-tls.ts'
import { subjectName } from '../subject-name.ts'
import type { TlsParameters } from '../tls-parameters.ts'
import { badCertificate, tlsRefusal, type TlsRefusal } from '../tls-refusal.ts'

/** How long a client may take until it has sent its first bytes, and again for the handshake. */
const HANDSHAKE_MS = 30_000

/** The first byte of a TLS handshake. */
const TLS_HANDSHAKE = 0x16

/** What becomes of a connection. */
export interface TlsOutcome {
  /** The client speaks over this socket. `user`: whom its certificate names; undefined = it has shown none. */
  readonly secured: (socket: TLSSocket, user: string | undefined) => void
  /** The connection is closed. */
  readonly refused: (refusal: TlsRefusal) => void
}

/** Does the TLS handshake with clients that have connected over TCP. */
export class TlsAcceptor {
  readonly #tls: ListenerTls
  readonly #server: Server
  /** TCP connections before the end of the handshake. */
  readonly #handshaking = new Set<Socket>()
  /** By TCP connection. Node tells of some failures only after it is closed. */
  readonly #outcomes = new WeakMap<Socket, TlsOutcome>()

  /** `protocols`: what clients may speak over TLS, by the names that they ask for (ALPN); default: they need not ask. */
  constructor(tls: ListenerTls, { protocols }: { readonly protocols?: string[] } = {}) {
    this.#tls = tls
    const { clientAuth } = tls
    this.#server = createServer({
      ...tls.parameters,
      ...(protocols !== undefined && { ALPNProtocols: protocols }),
      handshakeTimeout: HANDSHAKE_MS,
      requestCert: clientAuth !== 'none',
      // A client without a certificate is told so by TLS itself. One with a bad certificate is refused in any case.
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

  /** Waits for the first bytes of a client. `clearText`: what to say of one that does not begin with TLS. */
  accept(socket: Socket, outcome: TlsOutcome, clearText: (first: Buffer) => TlsRefusal): void {
    this.#watch(socket)
    const giveUp = (): void => void socket.destroy()
    socket.setTimeout(HANDSHAKE_MS, giveUp)
    socket.once('data', (first) => {
      socket.setTimeout(0, giveUp)
      socket.pause()
      if (first[0] === TLS_HANDSHAKE) {
        socket.unshift(first)
        this.#shakeHands(socket, outcome)
        return
      }
      outcome.refused(clearText(first))
      socket.destroy()
    })
  }

  /** For a client that is known to begin with TLS. All of its bytes are still to be read. */
  secure(socket: Socket, outcome: TlsOutcome): void {
    this.#watch(socket)
    this.#shakeHands(socket, outcome)
  }

  /** Closes the connections whose handshake is not over. */
  close(): void {
    for (const socket of this.#handshaking) socket.destroy()
  }

  /** Health checks connect and leave without a byte: that is no failure. */
  #watch(socket: Socket): void {
    this.#handshaking.add(socket)
    socket.once('close', () => this.#handshaking.delete(socket))
    socket.on('error', () => {})
  }

  #shakeHands(socket: Socket, outcome: TlsOutcome): void {
    this.#outcomes.set(socket, outcome)
    this.#server.emit('connection', socket)
  }

  #identify(socket: TLSSocket): void {
    const outcome = this.#take(socket)
    // It was closed in the meantime.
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

  /** What waits for the handshake of a connection, once. */
  #take(socket: TLSSocket): TlsOutcome | undefined {
    // The only way from a TLS connection to the TCP connection below it: Node forgets the address of one that has failed.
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

/** Node's server does not pass this option on to its context, unlike `connect` and `createSecureContext`. */
function allowPartialChains(server: Server, { allowPartialTrustChain }: TlsParameters): void {
  const { _sharedCreds: credentials } = server as unknown as ServerInternals
  if (allowPartialTrustChain === true) credentials.context.setAllowPartialTrustChain()
}

const textOf = (error: unknown): string | undefined => (typeof error === 'string' ? error : undefined)
