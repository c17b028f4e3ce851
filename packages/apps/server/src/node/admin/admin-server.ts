import { asError } from '@gregor/base'
import type { LogLimiter } from '@gregor/kafka-api'
import type { NodeExchange } from '@gregor/http/server'
import { httpPortsOf } from '../../config/http-ports.ts'
import type { NodeConfig } from '../../config/node-config.ts'
import { AdminHttp } from '../../io/network/admin-http.ts'
import { openFilesLimit } from '../../io/open-files-limit.ts'
import type { NodeTls } from '../../io/network/open-tls.ts'
import { type AdminResponse, onlyAdminPaths, errorResponse } from './admin-responses.ts'
import { endpointText } from '../listen-problem.ts'
import type { RunningNode } from '../node.ts'
import { httpConnectionsMax } from '../plan-descriptors.ts'

/** The server handles metrics and health checks itself. It loads all other services on first use. */
export function createAdminServer(options: {
  readonly config: NodeConfig
  readonly answer: (url: string) => Promise<AdminResponse>
  /** Returns undefined while the node is starting. */
  readonly node: () => RunningNode | undefined
  readonly log: LogLimiter
}): AdminHttp {
  const { values, roles, advertised } = options.config
  const serve = async (exchange: NodeExchange): Promise<AdminResponse | void> => {
    if (!values['http.enable']) return onlyAdminPaths('This node has http.enable=false')
    if (!roles.broker)
      return onlyAdminPaths('This node is a controller: use a broker for the console, records and schemas')
    const node = options.node()
    if (node === undefined)
      return errorResponse(503, 'This broker is opening its logs. Try again, or use another broker.')
    if (exchange.request.socket.localPort === values['connect.port']) moveBelowConnect(exchange)
    return node.serveHttp(exchange).catch((error: unknown) => errorResponse(503, asError(error).message))
  }
  return new AdminHttp({
    ...options,
    serve,
    ...httpPortsOf(options.config),
    connectionsMax: httpConnectionsMax(openFilesLimit()),
    kafkaAddresses: advertised.map(endpointText)
  })
}

/**
 * `connect.port` serves Kafka Connect's API at its root. It also accepts paths with the /connect/ prefix, as returned
 * in a Location header.
 */
function moveBelowConnect({ request }: NodeExchange): void {
  if (!request.url!.startsWith('/connect/')) request.url = `/connect/${request.url!.replace(/^\/+/, '')}`
}

/** HTTPS uses the certificate of the first TLS listener in `httpListeners`. */
export function secureAdminServer(server: AdminHttp, { httpListeners }: NodeConfig, { clients }: NodeTls): void {
  const name = httpListeners.find((listener) => clients.has(listener.name))?.name
  if (name !== undefined) server.useTls(name, clients.get(name)!)
}
