import { hostname, networkInterfaces } from 'node:os'
import { resolve } from 'node:path'
import { BrokerId, type HostPort, isAnyHost } from '@gregor/base'
import { type BrokerConfig, type BrokerConfigValues, cordonedDirsProblem, strayListenerKeys } from '@gregor/config'
import { absoluteDirs } from '../node/storage/log-dir-settings.ts'
import type { Endpoint } from '@gregor/metadata'
import { authorizerWarnings } from './authorizer-warnings.ts'
import {
  checkProperties,
  type ConfigFile,
  ConfigFileError,
  describeProblem,
  type FileProblem,
  readConfigFile,
  type Reject
} from './config-file.ts'
import { readHttpListeners } from './http-config.ts'
import { readLinkClients } from './link-config.ts'
import {
  type ClientListenerAddress,
  type ListenerAddress,
  type VoterAddress,
  parseHostPort,
  parseListener,
  parseVoter
} from './listeners.ts'
import { defaultPeerListener } from './peer-address.ts'
import { type PeerListener, peerWarnings } from './peer-listener.ts'
import { rejectUnsupportedClasses, securityWarnings } from './listener-security.ts'
import { readSaslConfig, type SaslConfig } from './sasl-config.ts'
import { readSecurityProtocols } from './security-protocols.ts'
import { checkTierConfig } from './tier-config.ts'
import { isSecurityKey } from './tolerated-values.ts'
import type { VariableSources } from './variables.ts'

export interface NodeConfig {
  readonly nodeId: BrokerId
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  /** `controller.quorum.voters`; a node that is not in the list joins the quorum as an observer. */
  readonly voters: readonly VoterAddress[]
  /** The nodes in `controller.quorum.bootstrap.servers`, which are queried to discover the quorum. */
  readonly bootstrapServers: readonly HostPort[]
  /** The address of this node's gRPC server, which is the first listener in `controller.listener.names`. */
  readonly rpc: HostPort
  readonly peerListener: PeerListener
  /** The address at which other nodes reach this node's gRPC server. */
  readonly advertisedRpc: HostPort
  readonly clientListeners: readonly ClientListenerAddress[]
  /** The client listeners whose security settings apply to HTTP clients. */
  readonly httpListeners: readonly ClientListenerAddress[]
  readonly sasl: SaslConfig
  /** The paths of the client files that links may use, by name. */
  readonly linkClients: ReadonlyMap<string, string>
  readonly advertised: readonly Endpoint[]
  readonly logDirs: readonly string[]
  readonly metadataDir: string
  readonly rack: string | undefined
  /**
   * Undefined if the admin server is disabled. `asked` is true if the port is explicitly configured, in which case the
   * port must be free.
   */
  readonly admin: { readonly host: string; readonly port: number; readonly asked: boolean } | undefined
  readonly values: BrokerConfigValues
  readonly broker: BrokerConfig
  readonly warnings: readonly string[]
}

const FIRST_ADMIN_PORT = 9644

const noSources: VariableSources = {
  environment: {},
  readFile: (path) => {
    throw new Error(`${path} cannot be read in this context`)
  }
}

/** Reads a `server.properties` file. Throws a ConfigFileError that lists all problems. */
export function readNodeConfig(file: string, text: string, sources = noSources): NodeConfig {
  return toNodeConfig(readConfigFile(file, text, sources), sources)
}

/** Builds a node config from settings that are not in a file. Error messages use `origin` as the file name. */
export function nodeConfigFrom(origin: string, settings: Iterable<readonly [string, string]>): NodeConfig {
  const properties = Array.from(settings, ([key, value]) => ({ key, value, line: undefined }))
  return toNodeConfig(checkProperties(origin, { properties, problems: [] }), noSources)
}

/** Checks that the keys are consistent with each other. Throws a ConfigFileError that lists all problems. */
export function toNodeConfig({ problem, ...found }: ConfigFile, sources: VariableSources): NodeConfig {
  const warnings = [...found.warnings]
  const problems: FileProblem[] = [...found.problems]
  const bad = new Set(problems.map(({ key }) => key))
  // Reports an invalid value only once, without follow-up errors.
  const reject = (key: string, message: string) => void (bad.has(key) || problems.push(problem(key, message)))
  const config = checkTierConfig(found.config, { reject, warn: (message) => void warnings.push(message) })
  const { values } = config

  const nodeId = values['node.id'] === -1 ? values['broker.id'] : values['node.id']
  if (nodeId < 0) reject('node.id', 'is required: a unique integer for each node, as in node.id=1')
  const roleNames = values['process.roles']
  const roles = { broker: roleNames.includes('broker'), controller: roleNames.includes('controller') }
  if (!roles.broker && !roles.controller) {
    reject('process.roles', 'is required: use "broker" or "controller", or "broker,controller" for both roles')
  } else if (!roles.controller && values['controller.quorum.auto.join.enable']) {
    reject('controller.quorum.auto.join.enable', 'requires the controller role: add "controller" to process.roles')
  }

  const listeners = readListeners(values.listeners, (message) => reject('listeners', message))
  const controllerNames = values['controller.listener.names'].map((name) => name.toUpperCase())
  const [peerName] = controllerNames
  // A listener is for clients unless it is listed in controller.listener.names.
  const forClients = peerName === undefined ? [] : listeners.filter(({ name }) => !controllerNames.includes(name))
  const protocols = readSecurityProtocols({
    values,
    clients: forClients.map(({ name }) => name),
    peers: peerName,
    reject
  })
  warnings.push(...strayListenerWarnings(config, [...forClients.map(({ name }) => name), ...controllerNames]))
  const clientListeners = forClients.map((listener) => ({
    ...listener,
    securityProtocol: protocols.get(listener.name) ?? 'PLAINTEXT'
  }))
  const peerListener = { name: peerName ?? '', securityProtocol: protocols.get(peerName ?? '') ?? 'PLAINTEXT' }
  rejectUnsupportedClasses(config, [...clientListeners, peerListener], reject)
  warnings.push(...securityWarnings(config, clientListeners))
  const sasl = readSaslConfig({
    config,
    sources,
    listeners: clientListeners,
    reject: (key, message) => void problems.push(problem(key, message)),
    warn: (message) => void warnings.push(message)
  })
  const named = listeners.find(({ name }) => name === peerName)
  const assumed =
    named === undefined && peerName !== undefined && !roles.controller
      ? defaultPeerListener(peerName, clientListeners, values)
      : undefined
  const rpc = named ?? assumed?.listener
  if (assumed !== undefined) warnings.push(assumed.warning)
  if (peerName === undefined) {
    reject(
      'controller.listener.names',
      'is required: the name of the listener that serves the other nodes, as in CONTROLLER'
    )
  } else if (rpc === undefined && listeners.length === values.listeners.length) {
    reject(
      'listeners',
      `needs an entry ${peerName} for the other nodes (controller.listener.names), as in ${peerName}://:9093`
    )
  }
  if (roles.broker && rpc !== undefined && clientListeners.length === 0) {
    reject('listeners', 'also needs an entry for Kafka clients, as in PLAINTEXT://:9092')
  }
  if (roles.controller && !roles.broker && clientListeners.length > 0) {
    reject('listeners', `has ${clientListeners[0]!.name}, but a controller-only node does not serve Kafka clients`)
  }

  const { voters, bootstrapServers } = readQuorum(values, nodeId, roles.controller ? rpc : undefined, reject)
  const isVoter = voters.some(({ id }) => id === nodeId)
  if (isVoter && !roles.controller && roles.broker) {
    reject(
      'process.roles',
      `node ${nodeId} is in controller.quorum.voters and therefore also needs the controller role`
    )
  }
  if (!isVoter && roles.controller && voters.length > 0) {
    warnings.push(`node ${nodeId} is not in controller.quorum.voters, so it joins the quorum as an observer`)
  }
  const advertised = rpc ? readAdvertised(values, clientListeners, controllerNames, reject) : []
  warnings.push(...loopbackWarnings(advertised, [...voters, ...bootstrapServers]))
  const logDirs = readLogDirs(config, reject)
  const cordonedProblem = cordonedDirsProblem(absoluteDirs(values['cordoned.log.dirs']), logDirs)
  if (cordonedProblem !== undefined) reject('cordoned.log.dirs', cordonedProblem)
  const httpListeners = readHttpListeners(config, clientListeners, reject)
  const linkClients = readLinkClients(values, reject)
  const securesClients = clientListeners.some(({ securityProtocol }) => securityProtocol !== 'PLAINTEXT')
  const isSecured =
    securesClients || peerListener.securityProtocol !== 'PLAINTEXT' || values['authorizer.class.name'] !== ''
  // Security keys have no effect on a node without TLS, SASL or ACLs. 0.1.0 ignored them too.
  if (problems.some(({ key }) => isSecured || !isSecurityKey(key))) throw new ConfigFileError(problems)
  warnings.push(
    ...problems.map(
      (each) => `${describeProblem(each)}. It is ignored, because this node does not use TLS, SASL or ACLs`
    )
  )
  const explicit = new Map([...config.explicit].filter(([key]) => !bad.has(key)))
  warnings.push(...peerWarnings({ config, listener: peerListener, address: rpc!, securesClients }))
  if (roles.broker) warnings.push(...authorizerWarnings(config, peerListener.securityProtocol))

  return {
    nodeId: BrokerId(nodeId),
    roles,
    voters,
    bootstrapServers,
    rpc: { host: rpc!.host, port: rpc!.port },
    peerListener,
    advertisedRpc: advertisedRpc({
      values,
      nodeId,
      voters,
      rpc: rpc!,
      besideHost: advertised.find(({ name }) => name === assumed?.beside)?.host
    }),
    clientListeners,
    httpListeners,
    linkClients,
    sasl,
    advertised,
    logDirs,
    metadataDir: resolve(values['metadata.log.dir'] ?? logDirs[0]!),
    rack: values['broker.rack'],
    admin: adminAddress(values, isVoter ? voters.findIndex(({ id }) => id === nodeId) : voters.length),
    values,
    broker: { values, explicit },
    warnings
  }
}

/** Returns absolute paths. As in Kafka, relative paths are resolved against the working directory. */
function readLogDirs({ values, explicit }: BrokerConfig, reject: Reject): string[] {
  const key = values['log.dirs'] === undefined ? 'log.dir' : 'log.dirs'
  // Use the raw text to detect duplicates, because parsed lists are already deduplicated.
  const texts = explicit.get(key)?.split(',') ?? values[key] ?? []
  const directories = texts.map((text) => resolve(text.trim()))
  if (texts.some((text) => text.trim() === ''))
    reject(key, 'has an empty entry: put a directory before and after each comma')
  const twice = directories.find((directory, index) => directories.indexOf(directory) !== index)
  if (twice !== undefined) reject(key, `lists ${twice} twice`)
  return directories
}

function readListeners(texts: readonly string[], reject: (message: string) => void): ListenerAddress[] {
  const found: ListenerAddress[] = []
  for (const text of texts) {
    const listener = parseListener(text)
    if (listener === undefined) reject(`"${text}" is not of the form NAME://host:port, as in PLAINTEXT://:9092`)
    else if (found.some(({ name }) => name === listener.name)) reject(`has two listeners named ${listener.name}`)
    else if (listener.port !== 0 && found.some((other) => other.port === listener.port && sameHost(other, listener))) {
      reject(`lists port ${listener.port} twice`)
    } else found.push(listener)
  }
  return found
}

function sameHost({ host }: HostPort, other: HostPort): boolean {
  return host === other.host || (isAnyHost(host) && isAnyHost(other.host))
}

/** Warns about keys that refer to a listener that this node does not have. Kafka silently ignores such keys. */
function strayListenerWarnings({ explicit }: BrokerConfig, names: readonly string[]): string[] {
  return strayListenerKeys(explicit, names).map((key) => {
    const known = names.map((name) => `listener.name.${name.toLowerCase()}.…`).join(', ')
    return `${key} has no effect: the listener prefixes on this node are ${known}`
  })
}

/** Returns the voters of a new quorum or the bootstrap nodes of an existing one. `rpc` is set only on a controller. */
function readQuorum(
  values: BrokerConfigValues,
  nodeId: number,
  rpc: ListenerAddress | undefined,
  reject: Reject
): Pick<NodeConfig, 'voters' | 'bootstrapServers'> {
  const texts = values['controller.quorum.voters']
  if (texts.length === 0) {
    const servers = values['controller.quorum.bootstrap.servers']
    const alone = loneVoter(servers, nodeId, rpc)
    if (alone !== undefined) return { voters: [alone], bootstrapServers: [] }
    if (servers.length > 0) return { voters: [], bootstrapServers: readServers(servers, reject) }
    reject(
      'controller.quorum.voters',
      'is required: list every node of the quorum as id@host:port, as in 1@10.0.0.1:9093,2@10.0.0.2:9093,3@10.0.0.3:9093'
    )
    return { voters: [], bootstrapServers: [] }
  }
  const voters: VoterAddress[] = []
  for (const text of texts) {
    const voter = parseVoter(text)
    if (voter === undefined)
      reject('controller.quorum.voters', `"${text}" is not of the form id@host:port, as in 1@127.0.0.1:9093`)
    else if (voters.some(({ id }) => id === voter.id))
      reject('controller.quorum.voters', `lists node ${voter.id} twice`)
    else voters.push(voter)
  }
  return { voters, bootstrapServers: [] }
}

function readServers(texts: readonly string[], reject: Reject): HostPort[] {
  return texts.flatMap((text) => {
    const server = parseHostPort(text)
    if (server !== undefined) return [server]
    reject('controller.quorum.bootstrap.servers', `"${text}" is not of the form host:port, as in 10.0.0.1:9093`)
    return []
  })
}

/** Prefers this node's entry in controller.quorum.voters, then its advertised listener, then its listen address. */
function advertisedRpc(options: {
  readonly values: BrokerConfigValues
  readonly nodeId: number
  readonly voters: readonly VoterAddress[]
  readonly rpc: ListenerAddress
  /** The advertised host of the corresponding client listener. It is used if the file has no inter-node listener. */
  readonly besideHost: string | undefined
}): HostPort {
  const { values, nodeId, voters, rpc, besideHost } = options
  const advertised = values['advertised.listeners']?.map(parseListener).find((listener) => listener?.name === rpc.name)
  const known = voters.find(({ id }) => id === nodeId) ?? advertised ?? { ...rpc, host: besideHost ?? rpc.host }
  return { host: isAnyHost(known.host) ? hostname() : known.host, port: known.port }
}

/** Kafka's sample files list the node itself as the only bootstrap server, which implies a single-node quorum. */
function loneVoter(
  servers: readonly string[],
  nodeId: number,
  rpc: ListenerAddress | undefined
): VoterAddress | undefined {
  const [server, ...others] = servers
  if (server === undefined || others.length > 0 || rpc === undefined) return undefined
  const voter = parseVoter(`${nodeId}@${server}`)
  return voter?.port === rpc.port && isThisHost(voter.host, rpc) ? voter : undefined
}

/** This check does not resolve host names. Any host that it does not recognize is queried after startup. */
function isThisHost(host: string, rpc: ListenerAddress): boolean {
  if (isLoopback(host) || host === rpc.host || host === hostname()) return true
  return Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === host))
}

function readAdvertised(
  values: BrokerConfigValues,
  clientListeners: readonly ClientListenerAddress[],
  controllerNames: readonly string[],
  reject: Reject
): Endpoint[] {
  const given = new Map<string, ListenerAddress>()
  for (const text of values['advertised.listeners'] ?? []) {
    const listener = parseListener(text)
    if (listener === undefined) reject('advertised.listeners', `"${text}" is not of the form NAME://host:port`)
    else if (controllerNames.includes(listener.name)) continue
    else if (clientListeners.every(({ name }) => name !== listener.name)) {
      reject('advertised.listeners', `refers to ${listener.name}, which is not in listeners`)
    } else if (isAnyHost(listener.host)) {
      reject('advertised.listeners', `"${text}" is not an address that a client could connect to`)
    } else given.set(listener.name, listener)
  }
  return clientListeners.map(({ name, host, port, securityProtocol }) => ({
    name,
    host: given.get(name)?.host ?? (isAnyHost(host) ? hostname() : host),
    port: given.get(name)?.port ?? port,
    securityProtocol
  }))
}

/** Warns if a broker in a multi-host cluster advertises a loopback address to clients. */
function loopbackWarnings(advertised: readonly Endpoint[], quorum: readonly HostPort[]): string[] {
  const allLoopback = (addresses: readonly HostPort[]): boolean => addresses.every(({ host }) => isLoopback(host))
  if (advertised.length === 0 || allLoopback(quorum) || !allLoopback(advertised)) return []
  return [
    `clients on other hosts are directed to connect to ${advertised[0]!.host}, which each client resolves to its own host: ` +
      'set advertised.listeners to an address at which they can reach this broker'
  ]
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || host.startsWith('127.')
}

function adminAddress(values: BrokerConfigValues, index: number): NodeConfig['admin'] {
  const asked = values['admin.port'] !== undefined
  const port = values['admin.port'] ?? FIRST_ADMIN_PORT + index
  return port === -1 ? undefined : { host: values['admin.listener'], port, asked }
}
