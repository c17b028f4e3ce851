import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { sessionRecords } from '@gregor/metadata'
import { http, type HttpOptions } from '../../../../../test/support/clients/http.ts'
import { Harness, type HarnessOptions } from '../../../../broker/kafka-api/test/support/harness.ts'
import { json, type Route } from '../../src/index.ts'
import { HttpService, type HttpServiceOptions, serveRequest, sessionRoutes } from '../../src/server.ts'

/** `line` has the form 'GET /topics'. By default, the route responds with the caller's principal. */
export function route(line: string, handle: Route['handle'] = ({ caller }) => json(caller.principal)): Route {
  const [method, path] = line.split(' ') as [Route['method'], string]
  return { method, path, doc: '', permission: '', handle }
}

const stops: (() => void)[] = []
afterEach(() => {
  for (const stop of stops.splice(0)) stop()
})

/**
 * Starts an HTTP server for the routes. It acts as broker 1 of a fake cluster with a frozen clock, and stops when the
 * test ends.
 */
export async function serve(
  routes: readonly Route[],
  options: HarnessOptions &
    Partial<
      Pick<
        HttpServiceOptions,
        'whyNotServing' | 'openRelay' | 'listeners' | 'loadRoutes' | 'loadCalls' | 'controllerId'
      >
    > = {}
) {
  const harness = new Harness(options)
  const quorum = { isReachable: true }
  const service = new HttpService({
    node: {
      ...harness.ports,
      nodeId: BrokerId(1),
      version: '1.2.3',
      config: harness.config,
      recordsIn: () => 0,
      connectionsMax: 50,
      local: { ports: [], isLoopbackOnly: true, dataDirectories: [] },
      cacheDirectory: '/cache'
    },
    broker: harness.listen().inside(),
    listeners: [{ name: 'PLAINTEXT', address: '', clientAuth: undefined, sasl: options.sasl }],
    whyNotServing: () => undefined,
    openRelay: () => undefined,
    quorum: {
      change: async (change) => {
        if (!quorum.isReachable) throw new Error('no active controller')
        harness.cluster.replay(sessionRecords(harness.ports.metadata.image, change))
      },
      catchUp: async () => quorum.isReachable
    },
    loadRoutes: async () => [...routes, ...sessionRoutes],
    loadCalls: async () => [],
    controllerId: () => 1,
    streamsMax: 2,
    ...options
  })
  const arrival = { remoteAddress: '127.0.0.1', remotePort: 1, localAddress: '127.0.0.1', isAtClientPort: false }
  const server = createServer((request, response) => void serveRequest(service, { request, response, arrival }))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  stops.push(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const ask = (path: string, request?: HttpOptions) => http(url + path, request)
  const status = async (path: string, request?: HttpOptions) => (await ask(path, request)).status
  return { harness, quorum, service, url, ask, status }
}
