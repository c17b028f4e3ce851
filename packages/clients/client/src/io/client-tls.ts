import { type Socket, isIP } from 'node:net'
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls'
import { addressText } from '@gregor/base'
import type { TlsParameters } from '@gregor/tls'
import type { Address } from '../address.ts'
import { KafkaError } from '../errors.ts'

export class ClientTls {
  readonly options: ConnectionOptions

  constructor(parameters: TlsParameters, { checksHost }: { readonly checksHost: boolean }) {
    this.options = { ...parameters, ...(!checksHost && { checkServerIdentity: () => undefined }) }
  }

  /** Performs the TLS handshake on a socket. Rejects with a KafkaError that suggests a fix. */
  secure(tcp: Socket, address: Address, timeoutMs: number): Promise<TLSSocket> {
    return new Promise((resolve, reject) => {
      const socket = connect({
        ...this.options,
        socket: tcp,
        host: address.host,
        ...(isIP(address.host) === 0 && { servername: address.host })
      })
      const fail = (error: NodeJS.ErrnoException): void => {
        socket.destroy()
        reject(new KafkaError(`${addressText(address)} ${failure(error)}`, { cause: error }))
      }
      socket.setTimeout(timeoutMs, () => fail(new Error(`no response within ${timeoutMs} ms`)))
      socket.once('error', fail)
      socket.once('secureConnect', () => {
        socket.setTimeout(0)
        socket.off('error', fail)
        resolve(socket)
      })
    })
  }
}

/** Describes a handshake failure. The caller puts the broker's address in front of the text. */
function failure({ code = '', message }: NodeJS.ErrnoException): string {
  switch (code) {
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return 'has a certificate that is not trusted: add its issuer to ssl.truststore.location'
    case 'CERT_HAS_EXPIRED':
      return 'has a certificate that has expired: renew it'
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `has a certificate that is valid only for other hosts (${message.replace(/^.*altnames: /s, '')}): connect to one of those, or set ssl.endpoint.identification.algorithm to an empty value`
    case 'ECONNRESET':
      return 'closed the connection during the TLS handshake; see its log'
    default:
      return /WRONG_VERSION_NUMBER|PACKET_LENGTH/.test(code)
        ? 'does not use TLS: remove security.protocol, or connect to the port of an SSL listener'
        : `failed the TLS handshake: ${message}`
  }
}
