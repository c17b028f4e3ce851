import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { type AddressInfo, createServer as createTcpServer, type Server as TcpServer, type Socket } from 'node:net'
import { asError, type HostPort, plainAddress, remoteText, whereToListen } from '@gregor/base'
import type { LogLimiter } from '@gregor/kafka-api'
import type { Arrival, NodeExchange } from '@gregor/http/server'
import { type ListenerTls, TlsAcceptor } from '@gregor/tls'
import { type AdminAnswer, isAdminUrl, refusal } from '../node/admin-answers.ts'
import { recogniseProtocol } from './recognise-protocol.ts'

export interface AdminHttpOptions {
  /** Answers the paths for metrics and health. */
  readonly answer: (url: string) => Promise<AdminAnswer>
  /** Answers all other paths, or resolves with why it does not. */
  readonly serve: (exchange: NodeExchange) => Promise<AdminAnswer | void>
  /** Gives a connection for those other paths to another process, with the bytes that were read of it; false = there is none. */
  readonly handOver?: (socket: Socket, first: Buffer) => boolean
  /** Ports that are meant for clients, not for metrics alone. */
  readonly clientPorts: readonly number[]
  readonly connectionsMax: number
  /** The addresses for Kafka clients that connect to this port by mistake, as in PLAINTEXT://broker:9092. */
  readonly kafkaAddresses: readonly string[]
  readonly log: LogLimiter
}

interface Connection {
  readonly socket: Socket
  arrival: Arrival
  /** Requests that are not answered yet. */
  requests: number
}

/** For the first byte of a connection, and for the headers of a request. */
const ARRIVAL_MS = 10_000
/** Longer than load balancers keep an idle connection, so that they send nothing on one that is just closing. */
const KEEP_ALIVE_MS = 65_000
/** Connections that other requests leave to metrics and health. */
const KEPT_FOR_METRICS = 10

/** The HTTP server of a node or a host. It speaks HTTP and HTTPS on the same ports. */
export class AdminHttp {
  readonly #options: AdminHttpOptions
  readonly #http: Server
  readonly #listeners: TcpServer[] = []
  /** In the order of their last use. */
  readonly #connections = new Set<Connection>()
  readonly #bySocket = new WeakMap<Socket, Connection>()
  #tls: { readonly listener: string; readonly acceptor: () => TlsAcceptor } | undefined
  #served = 0

  constructor(options: AdminHttpOptions) {
    this.#options = options
    // Bodies have their own time limit, because some may stream for hours.
    const limits = { headersTimeout: ARRIVAL_MS, requestTimeout: 0, connectionsCheckingInterval: ARRIVAL_MS / 2 }
    this.#http = createServer({ ...limits, keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) =>
      this.#take(request, response)
    )
    // It gets its connections from `accept`, and watches their time limits only from this event on.
    this.#http.emit('listening')
  }

  /** Resolves with the port. */
  async listen(address: HostPort): Promise<number> {
    // With no room in its buffer, a socket reads nothing after its first bytes, which would be lost when it is handed over.
    const buffer = this.#options.handOver === undefined ? {} : { highWaterMark: 1 }
    const listener = createTcpServer({ ...buffer, noDelay: true, keepAlive: true }, (socket) => this.accept(socket))
    await new Promise<void>((resolve, reject) => {
      // Later errors concern single connections that could not be accepted, and need no action.
      listener.on('error', reject)
      listener.listen(whereToListen(address), resolve)
    })
    this.#listeners.push(listener)
    return (listener.address() as AddressInfo).port
  }

  /** From now on clients may use TLS, with the certificates and rules of a Kafka listener. */
  useTls(listener: string, tls: ListenerTls): void {
    let acceptor: TlsAcceptor | undefined
    this.#tls = { listener, acceptor: () => (acceptor ??= new TlsAcceptor(tls)) }
  }

  /** `first`: what another process has read of the connection. */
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

  /** Idle connections must neither use up the file descriptors of the broker nor keep others out. */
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
      // It would take an HTTP response for the size of a frame: "HTTP" is 1213486160 bytes.
      const where = kafkaAddresses.length === 0 ? 'a broker' : kafkaAddresses.join(', ')
      this.#reject(
        socket,
        `a Kafka client connected to the admin port ${socket.localPort}, which serves HTTP. Kafka clients must use ${where}`
      )
      return
    }
    if (handOver !== undefined && !isAdminUrl(urlIn(first)) && handOver(socket, first)) return
    if (protocol === 'tls') this.#secure(connection)
    else this.#speak(connection, socket)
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
        this.#speak(connection, secured)
      },
      refused: ({ reason, what }) =>
        this.#options.log.warn(reason, { client }, `Closed an HTTPS connection: the client ${what}`)
    })
  }

  #speak(connection: Connection, socket: Socket): void {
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
    // The next request may be for another process.
    if (this.#options.handOver !== undefined) response.setHeader('connection', 'close')
    this.#answer({ request, response, arrival: connection.arrival }).then(
      (answer) => answer && respond(response, answer),
      (error: unknown) => respond(response, refusal(500, asError(error).message))
    )
  }

  async #answer(exchange: NodeExchange): Promise<AdminAnswer | void> {
    const { answer, serve, connectionsMax } = this.#options
    const url = exchange.request.url!
    if (isAdminUrl(url)) return answer(url)
    if (this.#served >= connectionsMax - KEPT_FOR_METRICS) {
      return refusal(
        503,
        `This broker has reached its limit of ${this.#served} concurrent HTTP requests. Try again, or use another broker.`
      )
    }
    this.#served++
    return serve(exchange).finally(() => this.#served--)
  }
}

/** The URL in the first line of a request. */
const urlIn = (first: Buffer): string => first.toString('latin1', 0, 100).split(' ')[1] ?? ''

function respond(response: ServerResponse, { status, text, contentType = 'text/plain' }: AdminAnswer): void {
  if (status === 503) response.setHeader('retry-after', '1')
  response.writeHead(status, { 'content-type': contentType, 'x-content-type-options': 'nosniff' }).end(text)
}
