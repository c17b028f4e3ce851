import { type ConfigValues, formatConfigValue, parseBrokerConfig, type topicKeys } from '@gregor/config'
import {
  type BrokerSettings as AllSettings,
  type LocalClusterLayout,
  type NodeConfig,
  nodeConfigFrom,
  settingsOfBroker
} from '@gregor/server/node'
import { MisuseError } from './misuse.ts'

const ownKeys = [
  'admin.listener',
  'admin.port',
  'advertised.listeners',
  'broker.id',
  'controller.listener.names',
  'controller.quorum.bootstrap.servers',
  'controller.quorum.voters',
  'listeners',
  'log.dir',
  'log.dirs',
  'metadata.log.dir',
  'node.id',
  'process.roles'
] as const

/** Broker configs as in `server.properties`, except for the keys that the test cluster sets itself. */
export type BrokerSettings = Omit<AllSettings, (typeof ownKeys)[number]>

/** Topic configs. */
export type TopicSettings = Partial<ConfigValues<typeof topicKeys>>

export function textsOf(settings: BrokerSettings | TopicSettings): Map<string, string> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined)
  return new Map(given.map(([key, value]) => [key, formatConfigValue(value)]))
}

/** Builds the config of one broker. Throws a MisuseError for an unknown key or an invalid value. */
export function nodeConfigOf(options: {
  readonly id: number
  readonly host: string
  /** The client ports of all brokers, ordered by broker id. */
  readonly ports: readonly number[]
  readonly dataFolder: string
  readonly settings: BrokerSettings
}): NodeConfig {
  const { id, host, ports, dataFolder } = options
  // In-process brokers reach each other by id, so these ports only need to be valid numbers.
  const brokers = ports.map((kafkaPort, index) => {
    return { id: index + 1, kafkaPort, rpcPort: index + 1, adminPort: -1, propertiesFile: '', dataFolder }
  })
  const layout: LocalClusterLayout = { host, folder: dataFolder, brokers }
  const own = Object.entries(settingsOfBroker(layout, brokers[id - 1]!))
  return nodeConfigFrom('createCluster', new Map([...own, ...checkedTexts(options.settings)]))
}

function checkedTexts(settings: BrokerSettings): ReadonlyMap<string, string> {
  const call = 'createCluster({ config })'
  const texts = textsOf(settings)
  const taken = ownKeys.find((key) => texts.has(key))
  if (taken !== undefined) throw new MisuseError(call, `the cluster itself sets ${taken}`)
  const { problems, unknown } = parseBrokerConfig(texts)
  for (const { key, nearest } of unknown) {
    throw new MisuseError(call, `there is no config ${key}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`)
  }
  for (const { key, value, allowed } of problems) throw new MisuseError(call, `${key} is ${value}; expected ${allowed}`)
  return texts
}
