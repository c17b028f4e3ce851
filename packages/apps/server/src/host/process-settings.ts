import { join } from 'node:path'
import { addressText, type HostPort } from '@gregor/base'
import { BROKERS_DIRECTORY } from '@gregor/log'
import type { NodeConfig } from '../config/node-config.ts'
import { portStep } from './port-step.ts'

/** The settings in which a process differs from the first process. A value of undefined removes the key. */
export type ProcessSettings = ReadonlyMap<string, string | undefined>

/** Returns the node id of the process with this 0-based index. */
export function idOfProcess({ nodeId, values }: NodeConfig, index: number): number {
  return nodeId + index * values['gregor.processes.id.step']
}

/** Returns the difference between a process's ports and the first process's ports. */
export function portsAbove(first: NodeConfig, index: number): number {
  if (index === 0) return 0
  const { clientListeners, rpc, admin, advertised, advertisedRpc } = first
  const bound = [...clientListeners, rpc, ...(admin === undefined ? [] : [admin])].map(({ port }) => port)
  const reached = [...advertised, advertisedRpc]
  const hosts = new Set(reached.map(({ host }) => host))
  const byHost = Array.from(hosts, (host) => reached.flatMap((each) => (each.host === host ? [each.port] : [])))
  return index * portStep([bound, ...byHost])
}

/** `first` is the config from the file, parsed as if the host were running a single process. */
export function settingsOfProcess(first: NodeConfig, index: number): ProcessSettings {
  const { values, admin, advertised } = first
  const ofAll: [string, string | undefined][] = [
    ['gregor.memory.max.bytes', String(memoryOfProcess(first))],
    ['broker.rack', values['broker.rack'] ?? advertised[0]!.host],
    // One endpoint serves the metrics of all processes.
    ['admin.port', String(admin?.port ?? -1)]
  ]
  return new Map(index === 0 ? ofAll : [...ofAll, ...settingsOfAdditional(first, index)])
}

/** Returns one process's share of the host's memory budget. */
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
    ['controller.quorum.auto.join.enable', undefined],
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
