import { allTopicKeys } from '@gregor/config'
import { plugins } from '../connectors/catalog.ts'
import { converterKeys } from '../converters/keys.ts'
import { Config, type ConfigKey, type Plugin } from '../kit/index.ts'
import { transformKeys } from '../transforms/keys.ts'
import { commonKeys, TOPIC_CREATION_PREFIX } from './common-keys.ts'

/**
 * Like Kafka Connect, also accepts a short class name without the package or the `Connector` suffix, as long as the
 * short name is unique.
 */
export function pluginOf(connectorClass: string | undefined): Plugin | undefined {
  const wanted = connectorClass?.trim()
  const aliased = plugins.filter(({ name }) => {
    const simple = name.split('.').at(-1)!
    return wanted === simple || `${wanted}Connector` === simple
  })
  return plugins.find(({ name }) => name === wanted) ?? (aliased.length === 1 ? aliased[0] : undefined)
}

export function unknownPluginText(connectorClass: string): string {
  const names = plugins.map(({ name }) => name).join(', ')
  return `Failed to find any class that implements Connector and which name matches ${connectorClass}, available connectors are: ${names}. Other connectors run on Kafka Connect.`
}

/**
 * Returns all keys in the order in which a form shows them. The keys depend on the chosen converters and transforms.
 */
export function keysOf(plugin: Plugin, given: ReadonlyMap<string, string>): ConfigKey[] {
  const { before, after } = commonKeys(plugin)
  const own = new Map(plugin.keys.map((key) => [key.name, key]))
  const all = [
    ...before,
    ...plugin.keys,
    ...(plugin.keysIn?.(given) ?? []),
    ...converterKeys(plugin, given),
    ...transformKeys(given),
    ...after,
    ...(plugin.type === 'source' ? topicConfigKeys(given) : [])
  ]
  return [...new Map(all.map((key) => [key.name, own.get(key.name) ?? key])).values()]
}

/** Returns the plugin and the Config object for a config that `checkConfig` has accepted. */
export function configOf(values: Readonly<Record<string, string>>): { plugin: Plugin; config: Config } {
  const given = new Map(Object.entries(values))
  const connectorClass = given.get('connector.class') ?? ''
  const plugin = pluginOf(connectorClass)
  if (plugin === undefined) throw new Error(unknownPluginText(connectorClass))
  return { plugin, config: new Config(given, keysOf(plugin, given)) }
}

/** Returns the topic config that a key such as `topic.creation.default.retention.ms` sets (KIP-158). */
export function topicConfigOf(name: string): string | undefined {
  const topicKey = name.slice(TOPIC_CREATION_PREFIX.length)
  return name.startsWith(TOPIC_CREATION_PREFIX) && allTopicKeys.has(topicKey) ? topicKey : undefined
}

function topicConfigKeys(given: ReadonlyMap<string, string>): ConfigKey[] {
  return [...given.keys()]
    .filter((name) => topicConfigOf(name) !== undefined)
    .map((name) => ({ name, type: 'STRING', group: 'Topic creation', doc: 'A config of new topics.' }))
}
