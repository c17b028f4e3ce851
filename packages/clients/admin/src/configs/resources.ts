import { groupBy } from '@gregor/base'
import { checked, type Cluster, type Connection, InvalidInputError } from '@gregor/client'
import { DescribeConfigsApi, type DescribeConfigsResourceResult } from '@gregor/protocol/messages/describe-configs'
import { knownBroker } from '../brokers/known.ts'
import * as s from '../schema.ts'

export const resourceFields = {
  kind: s.oneOf(['topic', 'broker', 'group']),
  name: s.name('The name of the topic or group, or the id of the broker. The broker "default" means all brokers.')
}

export type Resource = s.ObjectOf<typeof resourceFields>
export type ResourceKind = Resource['kind']

/** Kafka's codes for resource types in config requests. */
const resourceTypes = { topic: 2, broker: 4, group: 32 } as const

/** Readable names for Kafka's config source codes (KIP-226). */
const sources = {
  1: 'topic',
  2: 'broker',
  3: 'all brokers',
  4: 'properties file',
  5: 'default',
  6: 'broker logger',
  8: 'group'
} as const
type ConfigSource = (typeof sources)[keyof typeof sources] | 'unknown'

export const configEntry = s.object({
  name: s.string(),
  value: s.nullable(s.string('Null if the value is secret or not set.')),
  source: s.oneOf<ConfigSource>([...Object.values(sources), 'unknown'], 'Where the value is set.'),
  readOnly: s.boolean('True if a change needs a restart.'),
  sensitive: s.boolean(),
  withoutEffect: s.optional(s.boolean('True if the broker accepts the config but ignores it.'))
})
export type ConfigEntry = s.Infer<typeof configEntry>

export const sourceText = (code: number): ConfigSource => sources[code as keyof typeof sources] ?? 'unknown'

export function requestName({ kind, name }: Resource): {
  readonly resourceType: number
  readonly resourceName: string
} {
  return { resourceType: resourceTypes[kind], resourceName: kind === 'broker' && name === 'default' ? '' : name }
}

export const resourceText = ({ kind, name }: Resource): string => `${kind} ${name}`

/** Connects to the named broker if the resource is a broker. Otherwise connects to any broker. */
export async function connectionFor(cluster: Cluster, { kind, name }: Resource): Promise<Connection> {
  if (kind !== 'broker' || name === 'default') return cluster.any()
  if (!/^\d{1,10}$/.test(name)) throw new InvalidInputError(`broker ${name}: expected the id of a broker, or "default"`)
  const id = Number(name)
  // The metadata lists only live brokers, so check whether this broker is down or does not exist.
  if (!(await cluster.brokers()).has(id)) await knownBroker(cluster, id)
  return cluster.broker(id)
}

/** The result is keyed by `resourceText`. Topics and groups share one request. */
export async function configsOf(
  cluster: Cluster,
  resources: readonly Resource[],
  keys: readonly string[] | null = null
): Promise<ReadonlyMap<string, readonly ConfigEntry[]>> {
  const found = new Map<string, readonly ConfigEntry[]>()
  for (const wanted of groupBy(resources, ({ kind, name }) => (kind === 'broker' ? name : undefined)).values()) {
    const connection = await connectionFor(cluster, wanted[0]!)
    const { results } = await connection.request(DescribeConfigsApi, {
      resources: wanted.map((resource) => ({ ...requestName(resource), configurationKeys: keys })),
      includeSynonyms: false,
      includeDocumentation: true
    })
    for (const [index, { errorCode, errorMessage, configs }] of results.entries()) {
      const name = resourceText(wanted[index]!)
      checked(errorCode, name, errorMessage)
      const entries = configs.map(entryOf).toSorted((a, b) => (a.name < b.name ? -1 : 1))
      found.set(name, entries)
    }
  }
  return found
}

export async function configsOfOne(cluster: Cluster, resource: Resource, keys?: readonly string[]) {
  return (await configsOf(cluster, [resource], keys)).get(resourceText(resource)) ?? []
}

function entryOf(config: DescribeConfigsResourceResult): ConfigEntry {
  return {
    name: config.name,
    value: config.value,
    source: sourceText(config.configSource),
    readOnly: config.readOnly,
    sensitive: config.isSensitive,
    ...(hasNoEffect(config) && { withoutEffect: true })
  }
}

/** Whether the config's documentation string says that the config has no effect. */
const hasNoEffect = ({ configSource, documentation }: DescribeConfigsResourceResult): boolean =>
  sourceText(configSource) !== 'default' && /\bwithout effect\b|^Takes only its default\b/.test(documentation ?? '')
