import { lookup } from 'node:dns/promises'
import { type AddressInfo, createServer, isIP, type Server, type Socket } from 'node:net'
import { asError, isAnyHost, remoteText, whereToListen } from '@gregor/base'

/** The preface of every HTTP/2 connection (RFC 9113, 3.4). */
export const http2Preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1')
/** The first bytes of every TLS connection: a handshake record with major version 3 (RFC 8446, 5.1). */
export const tlsPrefix = Buffer.from([0x16, 3])
/** Number of leading bytes needed to recognize a peer. */
const PEER_BYTES = 4
/** The number of bytes needed to recognize another protocol. It covers a Kafka header up to the correlation id. */
const UNEXPECTED_BYTES = 12

export interface UnexpectedClient {
  readonly client: string
  readonly bytes: Buffer
}

/** A peer protocol, identified by the first bytes of a connection. */
export interface PeerProtocol {
  readonly beginning: Buffer
  /** Takes over a connection, including the bytes that were used to identify it. */
  readonly accept: (socket: Socket) => void
}

export interface PeerListenerOptions {
  /** An address or name of this host, or '' for all addresses. */
  readonly host: string
  /** Use 0 for any free port. */
  readonly port: number
  readonly protocols: readonly PeerProtocol[]
  /** How long to wait for the first bytes of a connection, in milliseconds. */
  readonly timeoutMs: number
  /** Called when a client was disconnected because its first bytes matched no peer protocol. */
  readonly onUnexpectedClient: (client: UnexpectedClient) => void
}

export interface PeerListener {
  readonly port: number
  /** Stops accepting connections and closes any that have not been identified yet. Peer connections stay open. */
  close(): void
}

/**
 * Accepts connections, and hands a connection over if its first bytes match a peer protocol. This function reads only
 * those first bytes. The connection's new owner reads the rest from the socket.
 *
 * If none of the host's addresses can be bound, the promise rejects with the error for the first address.
 */
export async function listenForPeers(options: PeerListenerOptions): Promise<PeerListener> {
  const undecided = new Set<Socket>()
  const servers: Server[] = []
  const failures: Error[] = []
  let { port } = options
  for (const host of await addressesOf(options.host)) {
    const server = createServer({ noDelay: true }, (socket) => acceptClient(socket, options, undecided))
    try {
      await listen(server, host, port)
      servers.push(server)
      port = (server.address() as AddressInfo).port
    } catch (error) {
      failures.push(asError(error))
    }
  }
  if (servers.length === 0) throw failures[0] ?? new Error(`no address is known for ${options.host}`)
  return {
    port,
    close() {
      for (const server of servers) server.close()
      for (const socket of undecided) socket.destroy()
    }
  }
}

async function addressesOf(host: string): Promise<readonly string[]> {
  if (isAnyHost(host) || isIP(host) !== 0) return [host]
  return (await lookup(host, { all: true })).map(({ address }) => address)
}

function listen(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(whereToListen({ host, port }), () => {
      server.off('error', reject)
      // Ignore failures to accept a connection, for example when no file descriptor is left. The client will retry.
      server.on('error', () => {})
      resolve()
    })
  })
}

/** Waits for the first bytes of a connection, and then hands it over or rejects it. */
function acceptClient(
  socket: Socket,
  { protocols, timeoutMs, onUnexpectedClient }: PeerListenerOptions,
  undecided: Set<Socket>
): void {
  const client = remoteText(socket)
  let bytes: Buffer = Buffer.alloc(0)
  const settle = (): void => {
    clearTimeout(timer)
    undecided.delete(socket)
    socket.off('data', take).off('end', rejectClient).off('close', rejectClient)
  }
  const rejectClient = (): void => {
    settle()
    socket.destroy()
    if (bytes.length > 0) onUnexpectedClient({ client, bytes })
  }
  const take = (chunk: Buffer): void => {
    bytes = bytes.length === 0 ? chunk : Buffer.concat([bytes, chunk])
    const protocol = protocols.find(({ beginning }) => {
      const compared = Math.min(bytes.length, beginning.length)
      return bytes.subarray(0, compared).equals(beginning.subarray(0, compared))
    })
    if (protocol === undefined && bytes.length >= UNEXPECTED_BYTES) return rejectClient()
    if (protocol === undefined || bytes.length < PEER_BYTES) return
    settle()
    socket.off('error', ignore)
    socket.pause()
    socket.unshift(bytes)
    protocol.accept(socket)
  }
  // After a process stall, bytes that arrived in time may still be unread. `setImmediate` lets Node read them first.
  const rejectUnread = (): void => void setImmediate(() => undecided.has(socket) && rejectClient())
  const timer = setTimeout(rejectUnread, timeoutMs)
  undecided.add(socket)
  socket.on('error', ignore)
  socket.on('data', take)
  socket.on('end', rejectClient)
  socket.on('close', rejectClient)
}

/** Ignores errors on connections that have not been identified yet. */
const ignore = (): void => {}
