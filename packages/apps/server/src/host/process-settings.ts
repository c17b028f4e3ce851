import { join } from 'node:path'
import { addressText, type HostPort } from '@gregor/base'
import { BROKERS_DIRECTORY } from '@gregor/log'
import type { NodeConfig } from '../config/node-config.ts'
import { portStep } from './port-step.ts'

/** What a process has other than the first: each key with its value, undefined = the key is not set. */
export type ProcessSettings = ReadonlyMap<string, string | undefined>

/** The id of a process, counted from 0. */
export function idOfProcess({ nodeId, values }: NodeConfig, index: number): number {
  return nodeId + index * values['gregor.processes.id.step']
}

/** How far the ports of a process are above those of the first. */
export function portsAbove(first: NodeConfig, index: number): number {
  if (index === 0) return 0
  const { clientListeners, rpc, admin, advertised, advertisedRpc } = first
  const bound = [...clientListeners, rpc, ...(admin === undefined ? [] : [admin])].map(({ port }) => port)
  const reached = [...advertised, advertisedRpc]
  const hosts = new Set(reached.map(({ host }) => host))
  const byHost = Array.from(hosts, (host) => reached.flatMap((each) => (each.host === host ? [each.port] : [])))
  return index * portStep([bound, ...byHost])
}

/** The settings of one of several processes. `first`: the config of the file, as of a single process. */
export function settingsOfProcess(first: NodeConfig, index: number): ProcessSettings {
  const { values, admin, advertised } = first
  const ofAll: [string, string | undefined][] = [
    ['gregor.memory.max.bytes', String(memoryOfProcess(first))],
    ['broker.rack', values['broker.rack'] ?? advertised[0]!.host],
    // One page has the metrics of all.
    ['admin.port', String(admin?.port ?? -1)]
  ]
  return new Map(index === 0 ? ofAll : [...ofAll, ...settingsOfAdditional(first, index)])
}

/** Of the budget of the host. */
function memoryOfProcess({ values, broker }: NodeConfig): number {
  const bytes = values['gregor.memory.max.bytes']
  return broker.explicit.has('gregor.memory.max.bytes') ? Math.floor(bytes / values['gregor.processes']) : bytes
}

function settingsOfAdditional(first: NodeConfig, index: number): [string, string | undefined][] {
  const { clientListeners, rpc, peerListener, advertised, advertisedRpc, logDirs, values } = first
  const id = idOfProcess(first, index)
  const above = portsAbove(first, index)
  const text = (name: string, { host, port }: HostPort): string => {
    const address = { host, port: port + above }
    return `${name}://${host === '' ? `:${address.port}` : addressText(address)}`
  }
  const directory = (dir: string): string => join(dir, BROKERS_DIRECTORY, String(id))
  const cordoned = values['cordoned.log.dirs']
  return [
    ['process.roles', 'broker'],
    ['node.id', String(id)],
    ['broker.id', undefined],
    ['listeners', [...clientListeners.map((each) => text(each.name, each)), text(peerListener.name, rpc)].join(',')],
    [
      'advertised.listeners',
      [...advertised.map((each) => text(each.name, each)), text(peerListener.name, advertisedRpc)].join(',')
    ],
    ['log.dirs', logDirs.map(directory).join(',')],
    ['log.dir', undefined],
    ['metadata.log.dir', values['metadata.log.dir'] === undefined ? undefined : directory(first.metadataDir)],
    [
      'cordoned.log.dirs',
      cordoned.length === 0 ? undefined : cordoned.map((dir) => (dir === '*' ? dir : directory(dir))).join(',')
    ]
  ]
}
