import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { type Logger, noMetrics, silentLogger } from '@gregor/base'
import {
  createPeers,
  createPeerServer,
  type PeerConnection,
  type PeerHandlers,
  type PeerLimits,
  type PeerSecurity,
  type PeerServer,
  type PeerStream,
  type RefusedClient,
  type StreamEnd
} from '../../src/index.ts'

const host = '127.0.0.1'
export const features = 'gregor.version=1-6'
const cleanups: (() => unknown)[] = []

/** Stops everything that the test started, in reverse order. */
export async function cleanUp(): Promise<void> {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup()
}

interface NodeOptions {
  readonly nodeId: number
  readonly clusterId?: string
  readonly port?: number
  readonly limits?: Partial<PeerLimits>
  readonly handlers?: Partial<PeerHandlers>
  readonly security?: PeerSecurity
  readonly onRefusedClient?: (client: RefusedClient) => void
}

export interface TestNode {
  readonly server: PeerServer
  readonly port: number
  readonly incarnationId: string
}

let starts = 0

export async function startNode({
  nodeId,
  clusterId = 'cluster-a',
  port = 0,
  limits,
  handlers,
  ...rest
}: NodeOptions): Promise<TestNode> {
  const incarnationId = `incarnation-${++starts}`
  const identity = { nodeId, incarnationId, clusterId: () => clusterId, features }
  const server = createPeerServer({
    host,
    port,
    identity,
    limits: limits ?? {},
    logger: silentLogger,
    metrics: noMetrics,
    ...rest
  })
  server.register(handlers ?? {})
  cleanups.push(() => server.close())
  const bound = await server.listen()
  return { server, port: bound.port, incarnationId }
}

interface ConnectOptions {
  readonly from: number
  readonly to: number
  readonly port: number
  readonly clusterId?: string
  readonly limits?: Partial<PeerLimits>
  readonly security?: PeerSecurity
  readonly logger?: Logger
}

export function connectTo({
  from,
  to,
  port,
  clusterId = 'cluster-a',
  limits,
  ...rest
}: ConnectOptions): PeerConnection {
  const identity = { nodeId: from, incarnationId: `dialler-${from}`, clusterId: () => clusterId, features }
  const peers = createPeers({ identity, limits: limits ?? {}, logger: silentLogger, metrics: noMetrics, ...rest })
  const connection = peers.connect({ nodeId: to, host, port })
  cleanups.push(() => connection.close())
  return connection
}

/** The messages received on a stream, in order, and how the stream ended. */
export interface Collected<Incoming> {
  readonly messages: Incoming[]
  /** Resolves once `count` messages have arrived. */
  arrived(count: number): Promise<Incoming[]>
  readonly ended: Promise<StreamEnd>
}

export function collect<Outgoing, Incoming>(
  stream: PeerStream<Outgoing, Incoming>,
  onWritable: () => void = () => {}
): Collected<Incoming> {
  const messages: Incoming[] = []
  const waiting: { readonly count: number; readonly resolve: (messages: Incoming[]) => void }[] = []
  const ended = new Promise<StreamEnd>((resolve) => {
    stream.listen({
      onMessage: (message) => {
        messages.push(message)
        for (const { count, resolve: there } of waiting) if (messages.length === count) there(messages)
      },
      onWritable,
      onEnd: resolve
    })
  })
  const arrived = (count: number): Promise<Incoming[]> =>
    messages.length >= count ? Promise.resolve(messages) : new Promise((resolve) => waiting.push({ count, resolve }))
  return { messages, arrived, ended }
}

/** Returns a promise and its resolve function. Tests use them to capture the arguments of a handler. */
export function deferred<Value>(): { readonly promise: Promise<Value>; readonly resolve: (value: Value) => void } {
  let resolve: (value: Value) => void = () => {}
  const promise = new Promise<Value>((settle) => {
    resolve = settle
  })
  return { promise, resolve }
}

/** A TCP proxy that sits in front of a node and simulates kernel and network failures. */
export interface Proxy {
  readonly port: number
  /** Simulates a dying process: connections are reset or closed on both sides, and new ones are refused. */
  kill(how: 'reset' | 'end'): Promise<void>
  /** Simulates a DNS change: new connections go to another port, and open ones are unaffected. */
  redirect(port: number): void
  /** Simulates a cut cable: all traffic stops, and neither side is notified. */
  freeze(): void
  /**
   * Drops all traffic from the node to its clients. If data still reaches the node, the client must have sent it
   * without waiting for a reply.
   */
  silenceNode(): void
  /** Drops all traffic from the clients to the node. */
  silenceDiallers(): void
  /** Resolves once `count` connections are stuck. */
  stuck(count: number): Promise<void>
}

/** To simulate a slow network, each connection stalls after it delivers `bytesMax` bytes to the node. */
export async function startProxy(firstTargetPort: number, { bytesMax = Infinity } = {}): Promise<Proxy> {
  let targetPort = firstTargetPort
  const sockets = new Set<Socket>()
  const fromDiallers = new Set<Socket>()
  let stuckCount = 0
  let onStuck = (): void => {}
  const server = createServer((incoming) => {
    const outgoing = connect(targetPort, host)
    fromDiallers.add(incoming)
    incoming.on('data', () => {
      if (incoming.bytesRead <= bytesMax) return
      incoming.unpipe().pause()
      stuckCount++
      onStuck()
    })
    for (const [socket, other] of [[incoming, outgoing] as const, [outgoing, incoming] as const]) {
      sockets.add(socket)
      socket.pipe(other)
      socket.on('error', () => {})
      socket.on('close', () => {
        sockets.delete(socket)
        fromDiallers.delete(socket)
        other.destroy()
      })
    }
  })
  const port = await listenOnFreePort(server)
  const kill = async (how: 'reset' | 'end'): Promise<void> => {
    const closed = new Promise((resolve) => server.close(resolve))
    for (const socket of sockets) {
      if (how === 'reset') socket.resetAndDestroy()
      else socket.destroy()
    }
    await closed
  }
  cleanups.push(() => kill('end'))
  const silence = (isSilenced: (socket: Socket) => boolean): void => {
    for (const socket of sockets) if (isSilenced(socket)) socket.unpipe().pause()
  }
  return {
    port,
    kill,
    redirect: (to) => void (targetPort = to),
    freeze: () => silence(() => true),
    silenceNode: () => silence((socket) => !fromDiallers.has(socket)),
    silenceDiallers: () => silence((socket) => fromDiallers.has(socket)),
    stuck: (count) =>
      new Promise((resolve) => {
        onStuck = () => {
          if (stuckCount >= count) resolve()
        }
        onStuck()
      })
  }
}

/** Starts a server that accepts connections and never responds. */
export async function startMute(): Promise<{ readonly port: number }> {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => sockets.add(socket))
  cleanups.push(() => {
    for (const socket of sockets) socket.destroy()
    return new Promise((resolve) => server.close(resolve))
  })
  return { port: await listenOnFreePort(server) }
}

function listenOnFreePort(server: Server): Promise<number> {
  return new Promise((resolve) => server.listen(0, host, () => resolve((server.address() as AddressInfo).port)))
}
