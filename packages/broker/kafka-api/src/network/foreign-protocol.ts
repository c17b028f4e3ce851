import type { TlsRefusal } from '@gregor/tls'

/** The protocol that a client seems to speak instead of Kafka's, recognised by its first bytes. */
export interface ForeignProtocol {
  /** For the log: what was received and what to do. */
  readonly what: string
  /** Sent before the connection is closed, where the client can read it. */
  readonly answer: Buffer | undefined
}

/** A TLS record of kind handshake, version 3.x. */
const TLS_HANDSHAKE = 0x16

/** A TLS alert, version 1.2: fatal, handshake_failure. It makes clients stop, and report a TLS error. (RFC 5246, 7.2) */
const TLS_ALERT = Buffer.from([0x15, 3, 3, 0, 2, 2, 40])

const HTTP_METHODS = ['GET ', 'POST', 'PUT ', 'HEAD', 'DELE', 'OPTI', 'PATC', 'CONN', 'TRAC']

/** The beginning of HTTP/2, and so of gRPC. */
const HTTP2_PREFACE = 'PRI '

/**
 * Recognises TLS, HTTP and gRPC by the four bytes where a Kafka client sends the size of its first request. `adminUrl` is the
 * HTTP endpoint of this broker; undefined = there is none.
 */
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
    answer: httpResponse(`This is a port for Kafka clients, and speaks the Kafka protocol; ${where}.\n`)
  }
}

/** What to say of a client that does not begin with TLS on a listener that speaks nothing else. */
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
