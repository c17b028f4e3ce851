import { BrokerConnection, type Dial, handshake } from '@gregor/client'
import { HttpService, serveRequest } from '@gregor/http/server'
import { LinkWire } from '@gregor/runtime/link-wire'
import { startLinks } from '@gregor/server/links'
import type { Platform } from '@gregor/server/node'
import type { ClientConnections } from '../world/client-connections.ts'
import type { SimProcess } from '../world/sim-process.ts'

/** The same timeout as in `dialFromClientFile`. */
const SOURCE_TIMEOUT_MS = 10_000

/** Connects Gregor's own client to the simulated network, in which node 4 has the host name `node4`. */
export function dialFrom(process: SimProcess, connections: ClientConnections, timeoutMs: number): Dial {
  return async (address) => {
    const broker = Number(address.host.slice('node'.length))
    const wire = new LinkWire({
      broker,
      clientId: process.name,
      timeoutMs,
      scheduler: process,
      open: ({ onFrame, onEnd }) =>
        connections.connect(process, broker, { onFrame, onClosed: () => onEnd('the connection was closed') })
    })
    return new BrokerConnection(wire, address, await handshake(wire, address))
  }
}

/**
 * Enables cluster links on a node. Links need the HTTP service only because it provides the client that a broker uses
 * to call its own cluster, and carries the calls between brokers.
 */
export function linkPlatform(process: SimProcess, connections: ClientConnections): Partial<Platform> {
  return {
    openHttp: async (parts) => {
      const node = {
        ...parts.node,
        version: 'simulated',
        local: { ports: [], isLoopbackOnly: true, dataDirectories: [] },
        cacheDirectory: '/cache',
        connectionsMax: 0,
        recordsIn: () => 0
      }
      const listeners = [{ name: 'PLAINTEXT', address: process.name, clientAuth: undefined, sasl: undefined }]
      const served = { loadRoutes: async () => [], loadCalls: parts.linkCalls }
      const service = new HttpService({ ...parts, ...served, node, listeners, streamsMax: 0 })
      return { service, serve: (exchange) => serveRequest(service, exchange) }
    },
    openLinks: (parts) =>
      startLinks(parts, { dialSource: async () => dialFrom(process, connections, SOURCE_TIMEOUT_MS) })
  }
}
