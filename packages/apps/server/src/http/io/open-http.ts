import { lookup } from 'node:dns/promises'
import { join } from 'node:path'
import { isAnyHost } from '@gregor/base'
import { version } from '@gregor/base/version'
import { HttpService, type KafkaListener, serveRequest } from '@gregor/http/server'
import { loadCalls } from '../../calls/table.ts'
import { localUse } from '../../config/local-use.ts'
import type { NodeConfig } from '../../config/node-config.ts'
import { openFilesLimit } from '../../io/open-files-limit.ts'
import type { NodeTls } from '../../io/network/open-tls.ts'
import type { HttpParts, OpenHttp } from '../../node/admin/lazy-http.ts'
import { httpConnectionsMax } from '../../node/plan-descriptors.ts'
import { services } from '../../services/table.ts'
import type { Wiring } from '../wiring.ts'

interface Surroundings extends Omit<Wiring, 'http' | 'metadataDir'> {
  readonly config: NodeConfig
  readonly tls: NodeTls
}

const STREAMS_MAX = 200

export async function openHttp(parts: HttpParts, { config, tls, ...wiring }: Surroundings): Promise<OpenHttp> {
  const listeners = config.httpListeners.map(async ({ name, host }): Promise<KafkaListener> => ({
    name,
    address: isAnyHost(host) ? host : (await lookup(host)).address,
    clientAuth: tls.clients.get(name)?.clientAuth,
    sasl: config.sasl.listeners.get(name)
  }))
  const connectionsMax = httpConnectionsMax(openFilesLimit())
  const cacheDirectory = join(config.metadataDir, 'cache')
  const whole = { ...wiring, http: () => service.node, metadataDir: () => config.metadataDir }
  const service: HttpService = new HttpService({
    ...parts,
    node: {
      ...parts.node,
      version,
      connectionsMax,
      cacheDirectory,
      local: localUse(config),
      recordsIn: () => wiring.recorder().recordsIn
    },
    listeners: await Promise.all(listeners),
    streamsMax: Math.min(STREAMS_MAX, Math.floor(connectionsMax / 2)),
    // Routes are loaded lazily, because a broker that only handles relayed Kafka requests does not need them.
    loadRoutes: async () => {
      const loading = services.map(async (each) => each.operations?.(whole) ?? [])
      return (await Promise.all(loading)).flat()
    },
    loadCalls: (name) => loadCalls(name, whole)
  })
  return { service, serve: (exchange) => serveRequest(service, exchange) }
}
