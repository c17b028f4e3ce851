import type { TlsRefusal } from '@gregor/tls'

/** A non-Kafka protocol that a client appears to be using. It is detected from the client's first bytes. */
export interface ForeignProtocol {
  /** A log message that explains what was received and how to fix the problem. */
  readonly what: string
  /** The reply to send before closing the connection. Undefined if the client would not understand any reply. */
  readonly answer: Buffer | undefined
}

/** The content type of a TLS handshake record, version 3.x. */
const TLS_HANDSHAKE = 0x16

/** A TLS 1.2 fatal handshake_failure alert (RFC 5246, 7.2). Clients that receive it give up and report a TLS error. */
const TLS_ALERT = Buffer.from([0x15, 3, 3, 0, 2, 2, 40])

const HTTP_METHODS = ['GET ', 'POST', 'PUT ', 'HEAD', 'DELE', 'OPTI', 'PATC', 'CONN', 'TRAC']

/** The start of the HTTP/2 preface, which gRPC also uses. */
const HTTP2_PREFACE = 'PRI '

/** Detects TLS, HTTP and gRPC from the first four bytes. `adminUrl` is this broker's HTTP endpoint, if any. */
export function foreignProtocol(firstBytes: Buffer, adminUrl: string | undefined): ForeignProtocol | undefined {
  if (firstBytes[0] === TLS_HANDSHAKE && firstBytes[1] === 3) {
    return {
      what: 'a TLS hello, but this listener is PLAINTEXT: set security.protocol=PLAINTEXT on the client',
      answer: TLS_ALERT
    }
  }
  const word = firstBytes.toString('latin1', 0, 4)
  if (word === HTTP2_PREFACE) {
    return {
      what:
        'an HTTP/2 preface, which cluster nodes send to a gRPC port. If the client is a node, its controller.quorum.voters ' +
        'or controller.quorum.bootstrap.servers must point to the listener in controller.listener.names instead',
      answer: undefined
    }
  }
  if (!HTTP_METHODS.includes(word)) return undefined
  const where =
    adminUrl === undefined ? 'this node has no HTTP endpoint (admin.port=-1)' : `metrics are on ${adminUrl}/metrics`
  return {
    what: `an HTTP request, but this port is for Kafka clients: ${where}`,
    answer: httpResponse(`This port is for Kafka clients and speaks the Kafka protocol; ${where}.\n`)
  }
}

/** Describes the error when a client connects to a TLS listener without starting a TLS handshake. */
export function plaintextRejection(firstBytes: Buffer): TlsRefusal {
  const isHttp = HTTP_METHODS.includes(firstBytes.toString('latin1', 0, 4))
  return {
    reason: 'no TLS',
    what: isHttp
      ? 'sent an HTTP request, but this port is for Kafka clients'
      : "sent a plaintext request, but this listener uses TLS: set the client's security.protocol to match the listener"
  }
}

function httpResponse(text: string): Buffer {
  const head = ['HTTP/1.1 400 Bad Request', 'Content-Type: text/plain; charset=utf-8', `Content-Length: ${text.length}`]
  return Buffer.from(`${head.join('\r\n')}\r\nConnection: close\r\n\r\n${text}`, 'latin1')
}
