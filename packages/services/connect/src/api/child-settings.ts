import { adminPort } from '@gregor/admin'
import { quorumState } from '@gregor/admin/brokers'
import { type HostPort, within } from '@gregor/base'
import type { HttpNode, HttpRequest, Part } from '@gregor/http'
import type { ConnectorJob } from '../config/index.ts'
import type { ChildSettings } from '../runtime/calls.ts'
import type { SafetySettings } from '../safety/settings.ts'
import { awsCredentialsFor } from './io/aws-credentials.ts'
import { secretSources } from './io/secret-sources.ts'
import { type ResolvedConfig, resolveSecrets } from './resolve-secrets.ts'

/**
 * The timeout for looking up admin ports. A broker that has just failed does not respond, and must not delay the
 * failover of its connectors by more than this.
 */
const LOOKUP_MS = 500

const DEFAULT_ADMIN_PORT = 9644

type Asker = Pick<HttpRequest, 'node'>
type AdminPorts = ReadonlyMap<number, number>

const lookups = new WeakMap<Asker, Promise<AdminPorts>>()

/** The last known admin port of each other node. The metadata does not contain these ports. */
const adminPorts: Part<Map<number, number>> = { open: () => new Map() }

export const resolveOn = (node: HttpNode, config: ConnectorJob['config']): Promise<ResolvedConfig> =>
  resolveSecrets(config, secretSources(node.config.values['connect.secrets.dir']))

export async function childSettings(asker: Asker, { config, secrets }: ResolvedConfig): Promise<ChildSettings> {
  const awsCredentials = awsCredentialsFor(config, asker.node.config.values['connect.s3.credentials'])
  return { config, secrets, safety: { ...safetyOf(asker.node, await adminPortsFor(asker)), awsCredentials } }
}

/** Looks up the admin ports only once per request, because several validation steps need them. */
export function adminPortsFor(asker: Asker): Promise<AdminPorts> {
  if (!lookups.has(asker)) lookups.set(asker, otherAdminPorts(asker.node))
  return lookups.get(asker)!
}

function safetyOf(node: HttpNode, known: AdminPorts): SafetySettings {
  const { values } = node.config
  const { brokers, quorumMembers } = node.metadata.image
  const httpPorts = [values['schema.registry.port'], values['rest.port'], values['connect.port']]
  const ofBrokers = [...brokers.values()].flatMap(({ id, endpoints, rpcHost, rpcPort }): HostPort[] => {
    const own = [...endpoints, { host: rpcHost, port: rpcPort }]
    const ports = [...httpPorts, known.get(id) ?? -1]
    return [...own, ...own.flatMap(({ host }) => ports.map((port) => ({ host, port })))]
  })
  // Only the active controller reports its admin port, so the other controllers are assumed to use one of the known
  // ports.
  const usual = [DEFAULT_ADMIN_PORT, values['admin.port'] ?? -1, ...known.values()]
  const ofControllers = [...quorumMembers.values()]
    .filter(({ nodeId }) => !brokers.has(nodeId))
    .flatMap(({ host }) => usual.map((port) => ({ host, port })))
  const onThisHost = node.local.ports.map((port) => ({ host: '', port }))
  return {
    allowedHosts: values['connect.allowed.hosts'],
    isLoopbackOnly: node.local.isLoopbackOnly,
    clusterAddresses: [...onThisHost, ...ofBrokers, ...ofControllers, ...quorumMembers.values()]
      .filter(({ port }) => port > 0)
      .map(({ host, port }) => ({ host, port })),
    fileRoots: values['connect.file.roots'],
    closedDirectories: [...node.local.dataDirectories, values['connect.secrets.dir']].filter((path) => path !== '')
  }
}

async function otherAdminPorts(node: HttpNode): Promise<AdminPorts> {
  const known = node.part(adminPorts)
  const session = node.self.openSession({ clientId: 'connect' })
  const ofBrokers = [...node.metadata.image.brokers.values()]
    .filter(({ id, fenced }) => id !== node.nodeId && !fenced)
    .map(async ({ id }) => known.set(id, (await adminPort(session.cluster, id)) ?? -1))
  const ofController = async (): Promise<void> => {
    const { brokers, quorumMembers } = node.metadata.image
    if ([...quorumMembers.keys()].every((id) => brokers.has(id))) return
    for (const { id, adminPort: port } of (await quorumState(session.cluster)).members)
      if (port !== null) known.set(id, port)
  }
  await within(node.scheduler, LOOKUP_MS, Promise.allSettled([...ofBrokers, ofController()]))
  session.close()
  return known
}
