import { type ConfigValues, formatConfigValue, parseBrokerConfig, type topicKeys } from '@gregor/config'
import {
  type BrokerSettings as AllSettings,
  type LocalClusterLayout,
  type NodeConfig,
  nodeConfigFrom,
  settingsOfBroker
} from '@gregor/server/node'
import { MisuseError } from './misuse.ts'

/** What the cluster sets itself. */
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

/** Configs of brokers, as in `server.properties`, except for those that the cluster sets itself. */
export type BrokerSettings = Omit<AllSettings, (typeof ownKeys)[number]>

/** Configs of a topic. */
export type TopicSettings = Partial<ConfigValues<typeof topicKeys>>

/** The configs that are set, as texts. */
export function textsOf(settings: BrokerSettings | TopicSettings): Map<string, string> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined)
  return new Map(given.map(([key, value]) => [key, formatConfigValue(value)]))
}

/** The settings of one broker. Throws a MisuseError when a config is unknown or cannot have its value. */
export function nodeConfigOf(options: {
  readonly id: number
  readonly host: string
  /** Of all brokers, in the order of their ids. */
  readonly ports: readonly number[]
  readonly dataFolder: string
  readonly settings: BrokerSettings
}): NodeConfig {
  const { id, host, ports, dataFolder } = options
  // Brokers know each other by their ids: only the form of these ports matters.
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
