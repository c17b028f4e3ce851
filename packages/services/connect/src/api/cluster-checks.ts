import type { HostPort } from '@gregor/base'
import type { HttpRequest } from '@gregor/http'
import { isRegistryUrlKey } from '../converters/keys.ts'
import type { Config, Plugin, Problem } from '../kit/index.ts'
import { adminPortsFor } from './child-settings.ts'
import { inputProblems } from './input-checks.ts'

const loopbackHosts = new Set(['localhost', '127.0.0.1', '::1'])

/** Checks the keys whose valid values depend on this cluster. */
export async function checkAgainstCluster(request: HttpRequest, plugin: Plugin, config: Config): Promise<Problem[]> {
  return [
    ...(plugin.type === 'sink' ? inputProblems(request, config) : []),
    ...(plugin.isQueue ? deadLetterProblems(request, config) : []),
    ...(await registryProblems(request, config))
  ]
}

/** A share group writes dead letters only to topics with the broker's prefix (KIP-1191). */
function deadLetterProblems({ node }: HttpRequest, config: Config): Problem[] {
  const key = 'errors.deadletterqueue.topic.name'
  const name = config.optional(key) || 'dlq.connect-'
  const prefix = node.config.values['errors.deadletterqueue.topic.name.prefix']
  if (name.startsWith(prefix)) return []
  return [{ key, message: `The name must start with ${prefix}, because this connector uses a share group.` }]
}

/** Confluent's converters require a registry URL, so the URL is accepted if it points to this cluster's registry. */
async function registryProblems(request: HttpRequest, config: Config): Promise<Problem[]> {
  const keys = [...config.given.keys()].filter((key) => isRegistryUrlKey(key))
  if (keys.length === 0) return []
  const own = await registryAddresses(request)
  const isOwn = (url: string): boolean =>
    addressesIn(url).some(({ host, port }) => own.some((to) => to.port === port && hostOf(to.host) === hostOf(host)))
  return keys.flatMap((key) => {
    const message = `Connectors always use the schema registry of this cluster, but ${key} is not an address of that registry. Remove the key. If the schemas are in another registry, import them first, because the same id means a different schema there.`
    return config.list(key).every((url) => isOwn(url)) ? [] : [{ key, message }]
  })
}

/** The registry is served on the admin port and on two optional ports, but not on `connect.port`. */
async function registryAddresses(request: HttpRequest): Promise<HostPort[]> {
  const { node, origin } = request
  const { values } = node.config
  const adminPorts = await adminPortsFor(request)
  const ofBrokers = [...node.metadata.image.brokers.values()].flatMap(({ id, endpoints, rpcHost }) => {
    const isSelf = id === node.nodeId
    const hosts = [...endpoints.map(({ host }) => host), rpcHost, ...(isSelf ? [''] : [])]
    const adminPort = (isSelf ? values['admin.port'] : adminPorts.get(id)) ?? -1
    const ports = [adminPort, values['schema.registry.port'], values['rest.port']]
    return hosts.flatMap((host) => ports.map((port) => ({ host, port })))
  })
  // The client may know this broker by another name, or reach it through a proxy.
  const ofRequest = addressesIn(origin).flatMap(({ host, port }) =>
    [port, ...ofBrokers.filter((own) => own.host === '').map((own) => own.port)].map((one) => ({ host, port: one }))
  )
  return [...ofBrokers, ...ofRequest.filter(({ port }) => port !== values['connect.port'])]
}

/** Returns no address if the URL is invalid. */
function addressesIn(url: string): HostPort[] {
  if (!/^https?:/i.test(url) || !URL.canParse(url)) return []
  const { hostname, port, protocol } = new URL(url)
  return [{ host: hostname.replaceAll(/[[\]]/g, ''), port: Number(port || (protocol === 'https:' ? 443 : 80)) }]
}

/** In the cluster's addresses, an empty host means the host of this broker. */
const hostOf = (host: string): string => (loopbackHosts.has(host) ? '' : host.toLowerCase())
