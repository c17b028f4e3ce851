import { addressText } from '@gregor/base'
import { brokerKeys, parseProperties, type Property } from '@gregor/config'
import { checkProperties, ConfigFileError } from '../config/config-file.ts'
import { clientPortsOf } from '../config/http-config.ts'
import { type NodeConfig, toNodeConfig } from '../config/node-config.ts'
import { resolveVariables, type VariableSources } from '../config/variables.ts'
import { idOfProcess, portsAbove, type ProcessSettings, settingsOfProcess } from './process-settings.ts'

export interface ProcessConfig {
  readonly config: NodeConfig
  /** The properties that `config` was built from, with variables resolved. They are sent to the process. */
  readonly properties: readonly Property[]
}

/** The processes that a config file defines. There is only one process unless `gregor.processes` specifies more. */
export interface HostConfig {
  /** The config exactly as the file defines it. */
  readonly file: NodeConfig
  readonly processes: readonly ProcessConfig[]
  readonly warnings: readonly string[]
}

/** `overrides` replaces settings in the file. Throws a ConfigFileError that lists all problems. */
export function readHostConfig(
  file: string,
  text: string,
  sources: VariableSources,
  overrides: ProcessSettings = new Map()
): HostConfig {
  const written = resolveVariables(parseProperties(text), sources)
  const resolved = { ...written, properties: changed(written.properties, overrides) }
  const found = checkProperties(file, resolved)
  const first = toNodeConfig(found, sources)
  const count = first.values['gregor.processes']
  if (count === 1) {
    return { file: first, processes: [{ config: first, properties: resolved.properties }], warnings: first.warnings }
  }
  const problems = conflicts(first).map(([key, message]) => found.problem(key, message))
  if (problems.length > 0) throw new ConfigFileError(problems)
  const processes = Array.from({ length: count }, (_, index) => {
    const properties = changed(resolved.properties, settingsOfProcess(first, index))
    return { config: readProcessConfig(file, properties, sources), properties }
  })
  // Deduplicate the warnings, because most of them are the same for all processes.
  const warnings = new Set([...first.warnings, ...processes.flatMap(({ config }) => config.warnings)])
  return { file: first, processes, warnings: [...warnings] }
}

/** Too few cores is only a warning. Each broker holds some of the data, so all of them must start regardless. */
export function warnOfCores({ processes: { length } }: Pick<HostConfig, 'processes'>, cores: number): string[] {
  if (length <= cores) return []
  return [
    `gregor.processes is ${length}, more than the available cores (${cores}). The extra processes use memory without adding throughput. Run at most one process per core`
  ]
}

export function readProcessConfig(file: string, properties: readonly Property[], sources: VariableSources): NodeConfig {
  return toNodeConfig(checkProperties(file, { properties, problems: [] }), sources)
}

function changed(properties: readonly Property[], settings: ProcessSettings): Property[] {
  const lines = new Map(properties.map(({ key, line }) => [key, line]))
  return [
    ...properties.filter(({ key }) => !settings.has(key)),
    ...Array.from(settings).flatMap(([key, value]) =>
      value === undefined ? [] : [{ key, value, line: lines.get(key) }]
    )
  ]
}

const PORT_MAX = 65_535

const idsText = (ids: readonly number[]): string =>
  ids.length > 4 ? `${ids[0]}, ${ids[1]} … ${ids.at(-1)}` : ids.join(', ')

/** Returns the keys that are incompatible with multiple processes, each with a suggested fix. */
function conflicts(first: NodeConfig): [key: string, message: string][] {
  const { clientListeners, rpc, advertised, admin, roles, values, voters, nodeId } = first
  const count = values['gregor.processes']
  if (!roles.broker) {
    return [['gregor.processes', 'applies only to brokers: a controller-only node runs as one process. Remove the key']]
  }
  const found: [string, string][] = []
  const reject = (key: string, message: string): void => void found.push([key, message])

  const ids = Array.from({ length: count }, (_, index) => idOfProcess(first, index))
  const taken = voters.find(({ id }) => id !== nodeId && ids.includes(id))
  if (taken !== undefined) {
    const step = 10 ** String(Math.max(...voters.map(({ id }) => id))).length
    reject(
      'gregor.processes',
      `gives the processes of this host the ids ${idsText(ids)}, but id ${taken.id} belongs to another node in controller.quorum.voters. ` +
        `Set gregor.processes.id.step=${step} on all hosts: this host then uses the ids ${idsText(ids.map((_, index) => nodeId + index * step))}`
    )
  }
  const unnamed = [...clientListeners, rpc].find(({ port }) => port === 0)
  if (unnamed !== undefined) {
    reject(
      'listeners',
      `has port 0 (any free port), but with gregor.processes=${count} it must specify the first port of a range`
    )
  } else {
    const above = portsAbove(first, count - 1)
    const highest = Math.max(...[...clientListeners, rpc, ...advertised].map(({ port }) => port))
    if (highest + above > PORT_MAX) {
      reject(
        'listeners',
        `has port ${highest}, so ${count} processes need ports up to ${highest + above}: use a port no higher than ${PORT_MAX - above}`
      )
    }
  }
  for (const [port, key] of clientPortsOf(values)) {
    const isTaken = ids.some((_, index) => portsOf(first).includes(port - portsAbove(first, index)))
    if (isTaken) reject(key, `is already used by one of the ${count} processes: choose another port`)
  }
  if (admin?.port === 0) reject('admin.port', `must be a port, or -1, with gregor.processes=${count}`)
  const memoryMin = brokerKeys['gregor.memory.max.bytes'].min! * count
  if (first.broker.explicit.has('gregor.memory.max.bytes') && values['gregor.memory.max.bytes'] < memoryMin) {
    reject(
      'gregor.memory.max.bytes',
      `is shared by all ${count} processes of this host, which need at least ${memoryMin}`
    )
  }
  return found
}

/**
 * Returns the reason why a rolling restart cannot apply the new config, or undefined if it can. Node ids must not
 * change, because data is tied to them. A process also cannot take a port that another process is still using.
 */
export function changeProblem(now: Omit<HostConfig, 'warnings'>, next: HostConfig): string | undefined {
  const adminOf = ({ file: { admin } }: Omit<HostConfig, 'warnings'>): string => (admin ? addressText(admin) : 'none')
  if (adminOf(now) !== adminOf(next)) return 'the admin port changes'
  const [before, after] = [now, next].map(({ file }) => [...clientPortsOf(file.values).keys()].join())
  if (before !== after) return 'schema.registry.port, rest.port or connect.port changes'
  const pairs = next.processes.map(({ config }, index) => ({ config, before: now.processes[index]?.config }))
  if (pairs.some(({ config, before }) => before !== undefined && before.nodeId !== config.nodeId)) {
    return 'the process ids change'
  }
  const needed = pairs.find(({ config }, index) => {
    const others = now.processes.flatMap((each, other) => (other === index ? [] : portsOf(each.config)))
    return portsOf(config).some((port) => others.includes(port))
  })
  return needed && `broker ${needed.config.nodeId} would get another broker's port`
}

const portsOf = ({ clientListeners, rpc }: NodeConfig): number[] => [...clientListeners, rpc].map(({ port }) => port)
