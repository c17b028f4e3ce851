import { addressText, isAnyHost } from '@gregor/base'
import { allBrokerKeys, brokerKey, formatConfigValue, nearestName } from '@gregor/config'
import { ConfigFileError } from '../config/config-file.ts'
import { parseListener } from '../config/listeners.ts'
import { type NodeConfig, nodeConfigFrom } from '../config/node-config.ts'
import { peerPortBeside } from '../config/peer-address.ts'
import { replicationSettings } from '../dev/layout.ts'
import type { BrokerSettings } from './broker-settings.ts'

const origin = 'settings of startBroker'

/** If the settings mention no other nodes, the cluster has a single broker, and only `log.dirs` is required. */
export function embeddedConfig(settings: BrokerSettings): NodeConfig {
  reject(
    Object.keys(settings)
      .filter((key) => brokerKey(key) === undefined)
      .map(unknownKey)
  )
  const given = new Map<string, string>()
  for (const [key, value] of Object.entries(settings)) {
    if (value !== undefined) given.set(key, formatConfigValue(value, brokerKey(key)!.type))
  }
  if (!given.has('log.dirs') && !given.has('log.dir')) {
    reject([{ key: 'log.dirs', message: "is required: the data directories, as in ['./data']" }])
  }
  if (Number(given.get('gregor.processes') ?? 1) !== 1) {
    reject([
      {
        key: 'gregor.processes',
        message: 'applies only to `gregor server`: startBroker runs a single broker in this process'
      }
    ])
  }
  const hasPeers = given.has('controller.quorum.voters') || given.has('controller.quorum.bootstrap.servers')
  // The admin port is disabled unless the application configures it.
  return nodeConfigFrom(
    origin,
    new Map([['admin.port', '-1'], ...given, ...(hasPeers ? [] : singleBrokerSettings(given))])
  )
}

interface Problem {
  readonly key: string
  readonly message: string
}

function reject(problems: readonly Problem[]): void {
  if (problems.length === 0) return
  throw new ConfigFileError(
    problems.map((problem) => ({ ...problem, file: origin, line: undefined, value: undefined }))
  )
}

function unknownKey(key: string): Problem {
  const nearest = nearestName(key, allBrokerKeys.keys())
  return { key, message: `is not a broker config${nearest === undefined ? '' : `; did you mean ${nearest}?`}` }
}

/** Fills in the settings for a single-broker cluster, in which the broker is its own quorum. */
function singleBrokerSettings(given: ReadonlyMap<string, string>): Map<string, string> {
  const [name = ''] = (given.get('controller.listener.names') ?? 'CONTROLLER').split(',')
  const texts = (given.get('listeners') ?? 'PLAINTEXT://127.0.0.1:9092').split(',')
  const listeners = texts.map(parseListener)
  const named = listeners.find((listener) => listener?.name === name.toUpperCase())
  const host = named === undefined || isAnyHost(named.host) ? '127.0.0.1' : named.host
  const address = addressText({ host, port: named?.port ?? peerPortBeside(listeners[0]?.port ?? 0) })
  const id = given.get('node.id') ?? given.get('broker.id') ?? '1'
  return new Map([
    ['process.roles', 'broker,controller'],
    ['node.id', id],
    ['controller.listener.names', name],
    ['group.initial.rebalance.delay.ms', '0'],
    ...Object.entries(replicationSettings(1)),
    ...given,
    ['listeners', [...texts, ...(named === undefined ? [`${name}://${address}`] : [])].join(',')],
    ['controller.quorum.voters', `${id}@${address}`]
  ])
}
