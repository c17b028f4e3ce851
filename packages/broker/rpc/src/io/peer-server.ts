import type { Http2Server } from 'node:http2'
import type { Socket } from 'node:net'
import { logVerbosity, Server, ServerCredentials, setLogVerbosity } from '@grpc/grpc-js'
import { addressText, asError, invariant, type Logger, type Metrics } from '@gregor/base'
import { defaultPeerLimits, type PeerLimits } from '../limits.ts'
import { rpcMetrics } from '../metrics.ts'
import type { PeerSecurity } from '../peer-security.ts'
import type { LocalIdentity, PeerHandlers, PeerServer } from '../peers.ts'
import { createAdmission } from './admission.ts'
import { streamMeters } from './meters.ts'
import { callMethod, exchangeMethod, followMethod, pingMethod, relayMethod, sessionMethod } from './methods.ts'
import { serverOptions } from './options.ts'
import { PeerAcceptor, type RefusedClient } from './peer-acceptor.ts'
import {
  http2Preface,
  listenForPeers,
  type PeerListener,
  type PeerProtocol,
  tlsPrefix,
  type UnexpectedClient
} from './peer-listener.ts'
import { serveStream, serveUnary } from './serve.ts'

export interface PeerServerOptions {
  /** Use '' for all addresses of this host. */
  readonly host: string
  /** Use 0 for any free port. */
  readonly port: number
  readonly identity: LocalIdentity
  readonly limits?: Partial<PeerLimits>
  readonly logger: Logger
  readonly metrics: Metrics
  /** If undefined, nodes communicate in plaintext without authentication. */
  readonly security?: PeerSecurity | undefined
  /** Called after a client is disconnected for not using HTTP/2, or for not using TLS when it is required. */
  readonly onUnexpectedClient?: (client: UnexpectedClient) => void
  /** Called when a client was disconnected because it failed to authenticate as a node. */
  readonly onRefusedClient?: (client: RefusedClient) => void
}

export function createPeerServer(options: PeerServerOptions): PeerServer {
  return new GrpcPeerServer(options)
}

class GrpcPeerServer implements PeerServer {
  readonly #options: PeerServerOptions
  readonly #limits: PeerLimits
  readonly #server: Server
  readonly #handlers: { -readonly [Name in keyof PeerHandlers]?: PeerHandlers[Name] } = {}
  readonly #streams = new Set<{ close(): void }>()
  #listener: PeerListener | undefined
  #acceptor: PeerAcceptor | undefined
  #closing = false

  constructor(options: PeerServerOptions) {
    // Disable console logging in grpc-js. It is redundant, because grpc-js also reports problems as errors.
    setLogVerbosity(logVerbosity.NONE)
    this.#options = options
    this.#limits = { ...defaultPeerLimits, ...options.limits }
    this.#server = new Server(serverOptions(this.#limits))
    this.#serveAll()
  }

  #serveAll(): void {
    const { identity, logger, metrics } = this.#options
    const handlers = this.#handlers
    const context = {
      server: this.#server,
      nodeId: identity.nodeId,
      admit: createAdmission({ identity, logger, closing: () => this.#closing }),
      limits: this.#limits,
      meters: streamMeters(metrics),
      logger,
      streams: this.#streams
    }
    serveStream(context, exchangeMethod, () => handlers.raft)
    serveStream(context, sessionMethod, () => handlers.session)
    serveStream(context, followMethod, () => handlers.follow)
    serveStream(context, relayMethod, () => handlers.relay)
    serveUnary(context, callMethod, () => handlers.call)
    serveUnary(context, pingMethod, () => async () => ({
      nodeId: identity.nodeId,
      incarnationId: identity.incarnationId
    }))
  }

  register(handlers: Partial<PeerHandlers>): void {
    for (const name of Object.keys(handlers) as (keyof PeerHandlers)[]) {
      invariant(this.#handlers[name] === undefined, 'a peer handler is registered twice', { name })
    }
    Object.assign(this.#handlers, handlers)
  }

  async listen(): Promise<{ readonly host: string; readonly port: number }> {
    const { host, port, onUnexpectedClient = () => {} } = this.#options
    const protocols = this.#protocols()
    openReceiveWindow(this.#server, this.#limits.receiveWindowBytes)
    try {
      this.#listener = await listenForPeers({
        host,
        port,
        protocols,
        timeoutMs: this.#limits.keepaliveTimeoutMs,
        onUnexpectedClient
      })
    } catch (cause) {
      throw new Error(explainBindError(asError(cause), addressText({ host, port })), { cause })
    }
    if (this.#closing) this.#listener.close()
    return { host, port: this.#listener.port }
  }

  #protocols(): PeerProtocol[] {
    const { metrics, security, onRefusedClient = () => {} } = this.#options
    // TLS is terminated before a connection is injected, so that only authenticated nodes reach grpc-js.
    const injector = this.#server.createConnectionInjector(ServerCredentials.createInsecure())
    const onPeer = (socket: Socket): void => injector.injectConnection(socket)
    const plaintext = { beginning: http2Preface, accept: onPeer }
    if (security === undefined) return [plaintext]
    const onRefused = (client: RefusedClient): void => {
      metrics.counter(rpcMetrics.refusedConnections, { reason: client.reason }).inc()
      onRefusedClient(client)
    }
    const acceptor = new PeerAcceptor({ security, onPeer, onRefused })
    this.#acceptor = acceptor
    const tls = { beginning: tlsPrefix, accept: (socket: Socket) => acceptor.accept(socket) }
    return security.allowsPlaintext ? [tls, plaintext] : [tls]
  }

  async close(): Promise<void> {
    this.#closing = true
    this.#listener?.close()
    this.#acceptor?.close()
    for (const stream of this.#streams) stream.close()
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => resolve(), this.#limits.closeTimeoutMs)
      this.#server.tryShutdown(() => {
        clearTimeout(timer)
        resolve()
      })
    })
    this.#server.forceShutdown()
  }
}

function explainBindError(error: Error, address: string): string {
  const where = 'the listener named in controller.listener.names'
  if (error.message.includes('EADDRINUSE')) {
    return `cannot listen for peers on ${address}: another process is using that port; stop it, or change the port of ${where}`
  }
  if (error.message.includes('EADDRNOTAVAIL')) {
    return `cannot listen for peers on ${address}: this host does not have that address; correct ${where}`
  }
  if (error.message.includes('EACCES')) {
    return `cannot listen for peers on ${address}: permission denied; use a port above 1023 in ${where}`
  }
  return `cannot listen for peers on ${address} (${where}): ${error.message}`
}

/**
 * Sets how many bytes each peer may have in flight to this server. grpc-js servers ignore
 * `grpc-node.flow_control_window` and keep the HTTP/2 default of 64 KiB, so a large request would take one round trip
 * per 64 KiB.
 *
 * That option works only for clients, so this function accesses the HTTP/2 servers through private fields. If grpc-js
 * renames those fields, large requests become slow and the window test fails.
 */
function openReceiveWindow(server: Server, windowBytes: number): void {
  const servers = server['http2Servers'] as ReadonlyMap<Http2Server, unknown> | undefined
  for (const http2Server of servers?.keys() ?? []) {
    http2Server.on('session', (session) => {
      session.settings({ initialWindowSize: windowBytes })
      session.setLocalWindowSize(windowBytes)
    })
  }
}
