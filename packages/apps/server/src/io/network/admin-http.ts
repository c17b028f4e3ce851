import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { type AddressInfo, createServer as createTcpServer, type Server as TcpServer, type Socket } from 'node:net'
import { asError, type HostPort, plainAddress, remoteText, whereToListen } from '@gregor/base'
import type { LogLimiter } from '@gregor/kafka-api'
import { mayBeOfOtherSite } from '@gregor/http/host-names'
import type { Arrival, NodeExchange } from '@gregor/http/server'
import { type ListenerTls, TlsAcceptor } from '@gregor/tls'
import type { HttpPorts } from '../../config/http-ports.ts'
import { type AdminResponse, isAdminUrl, isMetricsUrl, errorResponse } from '../../node/admin/admin-responses.ts'
import { recogniseProtocol } from './recognise-protocol.ts'

export interface AdminHttpOptions extends HttpPorts {
  /** Handles the metrics and health paths. */
  readonly answer: (url: string) => Promise<AdminResponse>
  /** Handles all other paths. Resolves with an error response if it cannot serve the request. */
  readonly serve: (exchange: NodeExchange) => Promise<AdminResponse | void>
  /**
   * Passes a connection to another process, along with the bytes that were already read. Connections for metrics and
   * health checks are not passed on. Returns false if no process is available.
   */
  readonly handOver?: (socket: Socket, first: Buffer) => boolean
  readonly connectionsMax: number
  /** The addresses to suggest if a Kafka client connects to this port by mistake, such as PLAINTEXT://broker:9092. */
  readonly kafkaAddresses: readonly string[]
  readonly log: LogLimiter
}

interface Connection {
  readonly socket: Socket
  arrival: Arrival
  requests: number
}

/** The timeout for receiving the first byte on a connection, and for receiving the headers of a request. */
const ARRIVAL_MS = 10_000
/** This exceeds the idle timeout of load balancers, so they never reuse a connection that the server is closing. */
const KEEP_ALIVE_MS = 65_000
/** Number of connections reserved for metrics and health checks. */
const RESERVED_FOR_METRICS = 10

/** The HTTP server of a node or host. It accepts HTTP and HTTPS on the same ports. */
export class AdminHttp {
  readonly #options: AdminHttpOptions
  readonly #http: Server
  readonly #listeners: TcpServer[] = []
  /** Connections ordered by last use. */
  readonly #connections = new Set<Connection>()
  readonly #bySocket = new WeakMap<Socket, Connection>()
  #tls: { readonly listener: string; readonly acceptor: () => TlsAcceptor } | undefined
  #served = 0

  constructor(options: AdminHttpOptions) {
    this.#options = options
    // Request bodies have a separate time limit, because some bodies are streamed for hours.
    const limits = { headersTimeout: ARRIVAL_MS, requestTimeout: 0, connectionsCheckingInterval: ARRIVAL_MS / 2 }
    this.#http = createServer({ ...limits, keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) =>
      this.#take(request, response)
    )
    // This server never listens on a port, but Node enforces a server's timeouts only after a 'listening' event.
    this.#http.emit('listening')
  }

  async listen(address: HostPort): Promise<number> {
    // A minimal buffer makes the socket stop reading after the first read. If it read more bytes, they would be lost
    // when the connection is passed to another process.
    const buffer = this.#options.handOver === undefined ? {} : { highWaterMark: 1 }
    const listener = createTcpServer({ ...buffer, noDelay: true, keepAlive: true }, (socket) => this.accept(socket))
    await new Promise<void>((resolve, reject) => {
      // Later errors can be ignored. They only mean that a single connection could not be accepted.
      listener.on('error', reject)
      listener.listen(whereToListen(address), resolve)
    })
    this.#listeners.push(listener)
    return (listener.address() as AddressInfo).port
  }

  useTls(listener: string, tls: ListenerTls): void {
    let acceptor: TlsAcceptor | undefined
    this.#tls = { listener, acceptor: () => (acceptor ??= new TlsAcceptor(tls)) }
  }

  /** `first` holds the bytes that another process has already read from the connection. */
  accept(socket: Socket, first?: Buffer): void {
    const giveUp = (): void => void socket.destroy()
    socket.on('error', giveUp)
    if (!this.#evictConnection()) return giveUp()
    const connection = { socket, arrival: this.#arrivalOf(socket), requests: 0 }
    this.#connections.add(connection)
    socket.once('close', () => this.#connections.delete(connection))
    if (first !== undefined) return this.#begin(connection, first)
    socket.setTimeout(ARRIVAL_MS, giveUp).once('data', (bytes) => {
      socket.setTimeout(0, giveUp)
      this.#begin(connection, bytes)
    })
  }

  close(): void {
    for (const listener of this.#listeners) listener.close()
    for (const { socket } of this.#connections) socket.destroy()
    this.#http.close()
  }

  /** Idle connections must not exhaust the broker's file descriptors or lock out other clients. */
  #evictConnection(): boolean {
    if (this.#connections.size < this.#options.connectionsMax) return true
    const idle = [...this.#connections].find(({ requests }) => requests === 0)
    idle?.socket.destroy()
    return idle !== undefined && this.#connections.delete(idle)
  }

  #arrivalOf({ remoteAddress = '', remotePort = 0, localAddress = '', localPort = 0 }: Socket): Arrival {
    const isAtClientPort = this.#options.clientPorts.includes(localPort)
    return {
      remoteAddress: plainAddress(remoteAddress),
      remotePort,
      localAddress: plainAddress(localAddress),
      isAtClientPort
    }
  }

  #begin(connection: Connection, first: Buffer): void {
    const { socket } = connection
    const { handOver, kafkaAddresses } = this.#options
    socket.pause().unshift(first)
    const protocol = recogniseProtocol(first)
    if (protocol === 'kafka') {
      // A Kafka client would misread the start of an HTTP response as a frame size ("HTTP" is 1213486160).
      const where = kafkaAddresses.length === 0 ? 'a broker' : kafkaAddresses.join(', ')
      this.#reject(
        socket,
        `a Kafka client connected to the admin port ${socket.localPort}, which serves HTTP. Kafka clients must use ${where}`
      )
      return
    }
    if (handOver !== undefined && !isAdminUrl(urlIn(first)) && handOver(socket, first)) return
    if (protocol === 'tls') this.#secure(connection)
    else this.#serveHttp(connection, socket)
  }

  #secure(connection: Connection): void {
    const { socket } = connection
    if (this.#tls === undefined) {
      return this.#reject(
        socket,
        `a client used TLS on the admin port ${socket.localPort}, which serves plain HTTP: use http://`
      )
    }
    const { listener, acceptor } = this.#tls
    const client = remoteText(socket)
    acceptor().secure(socket, {
      secured: (secured, user) => {
        connection.arrival = { ...connection.arrival, tls: { listener, user } }
        this.#serveHttp(connection, secured)
      },
      refused: ({ reason, what }) =>
        this.#options.log.warn(reason, { client }, `Closed an HTTPS connection: the client ${what}`)
    })
  }

  #serveHttp(connection: Connection, socket: Socket): void {
    this.#bySocket.set(socket, connection)
    this.#http.emit('connection', socket)
    socket.resume()
  }

  #reject(socket: Socket, why: string): void {
    this.#options.log.warn(why, { client: remoteText(socket) }, why)
    socket.destroy()
  }

  #take(request: IncomingMessage, response: ServerResponse): void {
    const connection = this.#bySocket.get(request.socket)!
    if (this.#connections.delete(connection)) this.#connections.add(connection)
    connection.requests++
    response.once('close', () => connection.requests--)
    // Close the connection, because the next request may have to go to another process.
    if (this.#options.handOver !== undefined) response.setHeader('connection', 'close')
    this.#answer({ request, response, arrival: connection.arrival }).then(
      (answer) => answer && respond(response, answer),
      (error: unknown) => respond(response, errorResponse(500, asError(error).message))
    )
  }

  async #answer(exchange: NodeExchange): Promise<AdminResponse | void> {
    const { answer, serve, connectionsMax } = this.#options
    const url = exchange.request.url!
    if (isMetricsUrl(url)) return this.#refusalOfMetrics(exchange) ?? answer(url)
    if (isAdminUrl(url)) return answer(url)
    if (this.#served >= connectionsMax - RESERVED_FOR_METRICS) {
      return errorResponse(
        503,
        `This broker has reached its limit of ${this.#served} concurrent HTTP requests. Try again, or use another broker.`
      )
    }
    this.#served++
    return serve(exchange).finally(() => this.#served--)
  }

  /** Metrics name topics, groups and users, and need no login. Only those who can reach the admin port may read them. */
  #refusalOfMetrics({ request, arrival }: NodeExchange): AdminResponse | undefined {
    const { adminPort, hostNames } = this.#options
    if (arrival.isAtClientPort && request.socket.localPort !== adminPort) {
      return errorResponse(404, 'Metrics are served only on the admin port (admin.port).')
    }
    if (!mayBeOfOtherSite(request.headers as Record<string, string>, hostNames)) return undefined
    return errorResponse(
      403,
      'Pages of other websites may not read the metrics. In a browser, use an IP address or a host name in console.hosts.'
    )
  }
}

const urlIn = (first: Buffer): string => first.toString('latin1', 0, 100).split(' ')[1] ?? ''

function respond(response: ServerResponse, { status, text, contentType = 'text/plain' }: AdminResponse): void {
  if (status === 503) response.setHeader('retry-after', '1')
  const safety = { 'x-content-type-options': 'nosniff', 'cross-origin-resource-policy': 'same-origin' }
  response.writeHead(status, { 'content-type': contentType, ...safety }).end(text)
}
