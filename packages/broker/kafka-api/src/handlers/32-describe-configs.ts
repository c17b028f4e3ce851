import { yieldToEventLoop, type Scheduler } from '@gregor/base'
import {
  type ConfigType,
  allBrokerKeys,
  allClientMetricsKeys,
  allGroupKeys,
  allTopicKeys,
  brokerConfigSources,
  ConfigResourceType,
  ConfigSource,
  listenerKeysIn,
  resolveBrokerEntry,
  resolveClientMetricsEntry,
  resolveGroupEntry,
  resolveTopicEntry,
  type ConfigEntry,
  type ConfigSynonym
} from '@gregor/config'
import { type MetadataImage, mirrorConfig, topicNameProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  DescribeConfigsApi,
  type DescribeConfigsRequest,
  type DescribeConfigsResource,
  type DescribeConfigsResourceResultInput,
  type DescribeConfigsResultInput
} from '@gregor/protocol/messages/describe-configs'
import type { PortsOf } from '../requests/handler-ports.ts'
import { loggerResourceProblem } from '../configs/logger-configs.ts'
import { serve } from '../requests/api-registry.ts'
import type { Failure } from '../requests/handler.ts'

/** The number of items processed per event-loop iteration. */
const CHUNK_ITEMS = 50

type Ports = PortsOf<'nodeId' | 'metadata' | 'config' | 'loggers' | 'scheduler'>

/** Kafka's codes for config types in this response (KIP-569). */
const CONFIG_TYPE_CODES: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9
}

/**
 * DescribeConfigs: v1-4
 *
 * Behavior:
 * - Topics: returns every key with its value and source. Synonyms and documentation are included on request.
 *   A mirror also has two read-only keys, which are returned only if they are requested by name (`mirrorConfig`).
 * - Brokers: returns this broker's keys, including per-listener overrides. An empty name returns the dynamic
 *   cluster-wide defaults. Clients query each broker directly, so a request for another live broker is rejected.
 *   Unlike in Kafka, a request for a broker that is down returns that broker's dynamic configs, because there would
 *   be no other way to read them.
 * - Groups and client metrics subscriptions: returns all keys, whether the resource exists or not.
 * - Loggers: returns this broker's loggers with their levels.
 * - Other resource types are rejected with INVALID_REQUEST.
 * - Passwords are never shown.
 *
 * Version notes:
 * - v1: synonyms and sources (KIP-226); v3: types and docs (KIP-569); v4: flexible
 */
export const describeConfigsHandler = serve(DescribeConfigsApi, (ports: Ports) => ({
  handle: async (request) => {
    const described: Described = new Map()
    const describeOne = (resource: DescribeConfigsResource) => describe(ports, request, resource, described)
    return { results: await mapInChunks(ports.scheduler, request.resources, describeOne) }
  },
  failed: (failure, { resources }) => ({
    results: resources.map(({ resourceType, resourceName }) => ({
      ...failure,
      resourceType,
      resourceName,
      configs: []
    }))
  }),
  errorCodes: ({ results }) => results.map(({ errorCode }) => errorCode)
}))

/** Cached descriptions. Topics with the same overrides share one object, which is encoded only once. */
type Described = Map<string, readonly DescribeConfigsResourceResultInput[]>

type Found =
  | { readonly failure: Failure }
  | {
      readonly entries: () => readonly ConfigEntry[]
      readonly changeable: Changeable
      /** The configs that this resource overrides. All others are the same for every resource of this type. */
      readonly overrides?: ReadonlyMap<string, string>
    }
/** Whether a key can be changed without a restart. */
type Changeable = (entry: ConfigEntry) => boolean

function describe(
  ports: Ports,
  request: DescribeConfigsRequest,
  resource: DescribeConfigsResource,
  described: Described
): DescribeConfigsResultInput {
  const { resourceType, resourceName, configurationKeys } = resource
  if (resourceType === ConfigResourceType.brokerLogger) return describeLoggers(ports, resource)
  const found = find(ports, resource)
  if ('failure' in found) return { ...found.failure, resourceType, resourceName, configs: [] }
  const { overrides } = found
  const known = overrides && JSON.stringify([resourceType, configurationKeys, ...overrides])
  let configs = known === undefined ? undefined : described.get(known)
  if (configs === undefined) {
    const wanted = configurationKeys === null || configurationKeys.length === 0 ? undefined : new Set(configurationKeys)
    configs = found
      .entries()
      .filter(({ name }) => wanted?.has(name) ?? true)
      .map((entry) => describeEntry(entry, { request, readOnly: !found.changeable(entry) }))
    if (known !== undefined) described.set(known, configs)
  }
  const ofMirror = resourceType === ConfigResourceType.topic ? describeMirror(ports, resource) : []
  if (ofMirror.length > 0) configs = [...configs, ...ofMirror]
  return { errorCode: ErrorCode.NONE, errorMessage: null, resourceType, resourceName, configs }
}

function describeMirror({ metadata: { image } }: Ports, { resourceName, configurationKeys }: DescribeConfigsResource) {
  return [...new Set(configurationKeys)].flatMap((name): DescribeConfigsResourceResultInput[] => {
    const value = mirrorConfig(image, resourceName, name)
    if (value === undefined) return []
    const fixed = { readOnly: true, configSource: ConfigSource.default, isSensitive: false, documentation: null }
    return [{ name, value, synonyms: [], configType: CONFIG_TYPE_CODES.string, ...fixed }]
  })
}

function find(ports: Ports, { resourceType, resourceName }: DescribeConfigsResource): Found {
  switch (resourceType) {
    case ConfigResourceType.topic:
      return findTopic(ports, resourceName)
    case ConfigResourceType.broker:
      return resourceName === '' ? findClusterDefaults(ports) : findBroker(ports, resourceName)
    case ConfigResourceType.clientMetrics:
      return findClientMetrics(ports, resourceName)
    case ConfigResourceType.group:
      return findGroup(ports, resourceName)
    default:
      return refuse(ErrorCode.INVALID_REQUEST, `Configs of resource type ${resourceType} are not supported`)
  }
}

function findTopic({ nodeId, metadata: { image }, config }: Ports, name: string): Found {
  const problem = topicNameProblem(name)
  if (problem !== undefined) return refuse(ErrorCode.INVALID_TOPIC_EXCEPTION, problem)
  if (image.topicByName(name) === undefined) {
    return refuse(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} does not exist`)
  }
  const overrides = image.configOverrides(ConfigResourceType.topic, name)
  const sources = brokerConfigSources(image, nodeId, config)
  const entries = () => Array.from(allTopicKeys.values(), (key) => resolveTopicEntry(key, overrides, sources))
  return { entries, overrides, changeable: () => true }
}

function findGroup({ nodeId, metadata: { image }, config }: Ports, name: string): Found {
  if (name === '') return refuse(ErrorCode.INVALID_REQUEST, 'The group name is empty')
  const overrides = image.configOverrides(ConfigResourceType.group, name)
  const sources = brokerConfigSources(image, nodeId, config)
  const entries = () => Array.from(allGroupKeys.values(), (key) => resolveGroupEntry(key, overrides, sources))
  return { entries, overrides, changeable: () => true }
}

function findClientMetrics({ metadata: { image } }: Ports, name: string): Found {
  if (name === '') return refuse(ErrorCode.INVALID_REQUEST, 'The client metrics subscription name is empty')
  const overrides = image.configOverrides(ConfigResourceType.clientMetrics, name)
  const entries = () => Array.from(allClientMetricsKeys.values(), (key) => resolveClientMetricsEntry(key, overrides))
  return { entries, overrides, changeable: () => true }
}

function findBroker({ nodeId, metadata: { image }, config }: Ports, name: string): Found {
  if (name !== String(nodeId)) {
    if (isDown(image, name)) return findStored(image.configOverrides(ConfigResourceType.broker, name), 'dynamic')
    return refuse(
      ErrorCode.INVALID_REQUEST,
      `This is broker ${nodeId}. Send the request to broker ${name}, or use an empty name for the cluster-wide defaults`
    )
  }
  const sources = brokerConfigSources(image, nodeId, config)
  const entries = [...allBrokerKeys.keys(), ...listenerKeysIn(sources)].map((key) => resolveBrokerEntry(key, sources))
  // Report the admin port that is actually in use. The config file may not specify it, but CLI commands need it.
  const inUse = (entry: ConfigEntry): ConfigEntry =>
    entry.name === 'admin.port' ? { ...entry, value: config.values['admin.port']?.toString() } : entry
  return { entries: () => entries.filter((entry) => entry !== undefined).map(inUse), changeable: isDynamic }
}

const isDown = (image: MetadataImage, name: string): boolean =>
  Array.from(image.brokers.values()).some(({ id, fenced }) => fenced && name === String(id))

/** Returns only the cluster-wide defaults that have been set. */
const findClusterDefaults = ({ metadata: { image } }: Ports): Found =>
  findStored(image.configOverrides(ConfigResourceType.broker, ''), 'dynamicDefault')

/** Returns only the broker configs that are stored in the metadata. */
function findStored(stored: ReadonlyMap<string, string>, level: 'dynamic' | 'dynamicDefault'): Found {
  const none = new Map<string, string>()
  const sources = { dynamic: none, dynamicDefault: none, static: none, [level]: stored }
  const entries = Array.from(stored.keys(), (key) => resolveBrokerEntry(key, sources))
  const source = level === 'dynamic' ? ConfigSource.dynamicBroker : ConfigSource.dynamicDefaultBroker
  const isSet = (synonym: ConfigSynonym): boolean => synonym.source === source
  return {
    entries: () => entries.flatMap((entry) => (entry ? [{ ...entry, synonyms: entry.synonyms.filter(isSet) }] : [])),
    changeable: isDynamic
  }
}

/** Describes the levels of this broker's loggers (KIP-412). */
function describeLoggers(
  { nodeId, loggers }: Ports,
  { resourceType, resourceName, configurationKeys }: DescribeConfigsResource
): DescribeConfigsResultInput {
  const failure = loggerResourceProblem(nodeId, resourceName)
  const wanted = configurationKeys === null || configurationKeys.length === 0 ? undefined : new Set(configurationKeys)
  const levels = failure === undefined ? [...loggers.levels()] : []
  const configs = levels
    .filter(([name]) => wanted?.has(name) ?? true)
    .map(([name, value]) => ({
      name,
      value,
      readOnly: false,
      configSource: ConfigSource.brokerLogger,
      isSensitive: false,
      synonyms: [],
      documentation: null
    }))
  return { errorCode: ErrorCode.NONE, errorMessage: null, ...failure, resourceType, resourceName, configs }
}

const isDynamic: Changeable = ({ key }) => key.dynamic === true

const refuse = (errorCode: number, errorMessage: string): Found => ({ failure: { errorCode, errorMessage } })

function describeEntry(
  { key, name, value, synonyms }: ConfigEntry,
  { request, readOnly }: { request: DescribeConfigsRequest; readOnly: boolean }
): DescribeConfigsResourceResultInput {
  const isSensitive = key.type === 'password'
  const shown = (text: string | undefined): string | null => (isSensitive ? null : (text ?? null))
  const describeSynonym = ({ name, value, source }: ConfigSynonym) => ({ name, value: shown(value), source })
  return {
    name,
    value: shown(value),
    readOnly,
    // As in Kafka, log.retention.hours is not reported as the source even when it determines the value.
    configSource: synonyms[0]?.source ?? ConfigSource.default,
    isSensitive,
    synonyms: request.includeSynonyms ? synonyms.map(describeSynonym) : [],
    configType: CONFIG_TYPE_CODES[key.type],
    documentation: request.includeDocumentation ? key.doc : null
  }
}

/** Like `items.map`, but works in chunks, so that a request with thousands of items does not block the event loop. */
async function mapInChunks<Item, Result>(
  scheduler: Scheduler,
  items: readonly Item[],
  transform: (item: Item) => Result
): Promise<Result[]> {
  const results: Result[] = []
  for (const item of items) {
    if (results.length > 0 && results.length % CHUNK_ITEMS === 0) await yieldToEventLoop({ scheduler })
    results.push(transform(item))
  }
  return results
}
