import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { createSecureContext, type SecureContext } from 'node:tls'
import { ChannelCredentials, type ChannelOptions, Client } from '@grpc/grpc-js'
import { addressText, type Logger } from '@gregor/base'
import { type PeerSecurity, whyHostMismatch } from '../peer-security.ts'
import type { PeerAddress } from '../peers.ts'
import { grpcTarget } from './options.ts'

export interface ChannelSecurity {
  /** Creates the client for a new connection, using the current certificates. */
  readonly createClient: (address: PeerAddress, options: ChannelOptions) => Client
  /** Called when one of a client's streams or calls has failed. `details` is the error text from grpc-js. */
  readonly failed: (address: PeerAddress, client: Client, details: string) => void
}

const plaintext: ChannelSecurity = {
  createClient: (address, options) => new Client(grpcTarget(address), ChannelCredentials.createInsecure(), options),
  failed: () => {}
}

/** When the other node rejects this node, OpenSSL reports only a TLS alert. The reason is in the other node's log. */
const refusedByNode = /alert/

/** The minimum interval between log lines about the same peer. Reconnects are attempted several times a second. */
const LOG_INTERVAL_MS = 60_000

export const channelSecurity = (security: PeerSecurity | undefined, logger: Logger): ChannelSecurity =>
  security === undefined ? plaintext : new TlsChannels(security, logger)

class TlsChannels implements ChannelSecurity {
  readonly #security: PeerSecurity
  readonly #logger: Logger
  #context: SecureContext
  /**
   * The addresses of the nodes that do not use TLS, and the clients that connect to those nodes. Both are used only if
   * plaintext is allowed.
   */
  readonly #withoutTls = new Set<string>()
  readonly #plaintextClients = new WeakSet<Client>()
  readonly #loggedMs = new Map<number, number>()

  constructor(security: PeerSecurity, logger: Logger) {
    const { tls } = security
    this.#security = security
    this.#logger = logger
    this.#context = createSecureContext(tls.parameters)
    tls.onReplaced((parameters) => (this.#context = createSecureContext(parameters)))
  }

  createClient(address: PeerAddress, options: ChannelOptions): Client {
    if (this.#withoutTls.has(addressText(address))) {
      const client = plaintext.createClient(address, options)
      this.#plaintextClients.add(client)
      return client
    }
    const credentials = ChannelCredentials.createFromSecureContext(this.#context, {
      checkServerIdentity: (_, { raw }) => {
        const why = whyHostMismatch(this.#security, new X509Certificate(raw), address.host)
        return why === undefined ? undefined : new Error(why)
      }
    })
    // An IP address must not be sent as the TLS server name (RFC 6066, section 3), and Node warns if it is.
    const name = isIP(address.host) === 0 ? {} : { 'grpc.ssl_target_name_override': 'node' }
    return new Client(grpcTarget(address), credentials, { ...options, ...name })
  }

  failed(address: PeerAddress, client: Client, details: string): void {
    const [, why] =
      /^No connection established\. Last error: (?:Error: )?(.*?)(?:\.? Resolution note: *)?$/s.exec(details) ?? []
    if (why === undefined) return
    if (this.#security.allowsPlaintext) this.#tryOther(addressText(address), client)
    if (/certificate/.test(why) && !refusedByNode.test(why)) this.#logRejection(address, why)
  }

  /**
   * Switches between TLS and plaintext. The other node might not have enabled TLS yet, or it might have stopped
   * accepting plaintext.
   */
  #tryOther(address: string, failed: Client): void {
    if (this.#plaintextClients.has(failed)) this.#withoutTls.delete(address)
    else this.#withoutTls.add(address)
  }

  #logRejection(address: PeerAddress, why: string): void {
    const nowMs = performance.now()
    if (nowMs < (this.#loggedMs.get(address.nodeId) ?? -Infinity) + LOG_INTERVAL_MS) return
    this.#loggedMs.set(address.nodeId, nowMs)
    // Any other reason is a raw OpenSSL message.
    const what = why.startsWith('presented')
      ? why
      : `presented a certificate that this node does not accept (${why}): compare the peer's ssl.keystore.location with this node's ssl.truststore.location`
    this.#logger.warn(
      { node: address.nodeId, address: addressText(address) },
      `refused to connect to a node: it ${what}`
    )
  }
}
