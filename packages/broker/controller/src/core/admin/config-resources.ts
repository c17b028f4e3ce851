import { BrokerId, err, ok, type Result } from '@gregor/base'
import {
  type ConfigKey,
  allClientMetricsKeys,
  allGroupKeys,
  allTopicKeys,
  brokerKey,
  checkClientMetricsConfigs,
  checkDynamicBrokerConfigs,
  checkGroupConfigs,
  checkTopicConfigs,
  ConfigResourceType,
  resolveBrokerEntry,
  resolveClientMetricsEntry,
  resolveGroupEntry,
  resolveTopicEntry,
  type ConfigCheck,
  type ConfigEntry
} from '@gregor/config'
import { topicNameProblem, type MetadataRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { refusal, type Refusal, reject } from '../outcome.ts'
import { sitesOfConfigs, sitesOfTopic } from '../sites/site-configs.ts'
import type { ControllerState } from '../state.ts'
import { type Consequences, tierOfDefaults, tierOfTopic } from '../tier/tier-configs.ts'
import { defaultSources } from '../topic-rules.ts'
import { shareLimitsOfGroup } from './share-limits.ts'

/** A topic, a group, a client metrics subscription, a broker, or all brokers (with an empty name). */
export interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

type Configs = ReadonlyMap<string, string>

export interface ResourceKind {
  readonly keyOf: (name: string) => ConfigKey | undefined
  /** Returns the reason why the resource cannot have configs, or undefined if it can. */
  problem(state: ControllerState, name: string): Refusal | undefined
  check(state: ControllerState, configs: Configs, stored: Configs): ConfigCheck
  /** Returns the additional records that these validated configs require, or the reason for rejecting the configs. */
  readonly consequences?: (state: ControllerState, name: string, configs: Configs) => Consequences
  /** Returns the effective value, given the explicit configs. */
  resolve(state: ControllerState, key: ConfigKey, configs: Configs): ConfigEntry | undefined
}

const kinds: ReadonlyMap<number, ResourceKind> = new Map<number, ResourceKind>([
  [
    ConfigResourceType.topic,
    {
      keyOf: (name) => allTopicKeys.get(name),
      problem: topicProblem,
      check: (_, configs) => checkTopicConfigs(configs),
      consequences: tierOfTopic,
      resolve: ({ image, config }, key, configs) => resolveTopicEntry(key, configs, defaultSources(image, config))
    }
  ],
  [
    ConfigResourceType.broker,
    {
      keyOf: brokerKey,
      problem: brokerProblem,
      check: ({ config }, configs) => checkDynamicBrokerConfigs(configs, config.values),
      consequences: tierOfDefaults,
      resolve: ({ image, config }, { name }, configs) =>
        resolveBrokerEntry(name, { ...defaultSources(image, config), dynamic: configs })
    }
  ],
  [
    ConfigResourceType.clientMetrics,
    {
      keyOf: (name) => allClientMetricsKeys.get(name),
      problem: (_, name) => nameless(name, 'A client metrics subscription'),
      check: (_, configs) => checkClientMetricsConfigs(configs),
      resolve: (_, key, configs) => resolveClientMetricsEntry(key, configs)
    }
  ],
  [
    ConfigResourceType.group,
    {
      keyOf: (name) => allGroupKeys.get(name),
      // As in Kafka, the group need not exist yet.
      problem: (_, name) => nameless(name, 'A group'),
      check: ({ config }, configs, stored) => checkGroupConfigs(configs, config.values, stored),
      consequences: shareLimitsOfGroup,
      resolve: ({ image, config }, key, configs) => resolveGroupEntry(key, configs, defaultSources(image, config))
    }
  ]
])

/** Checks that the resource exists and supports config changes, and returns its handler. */
export function kindOf(
  state: ControllerState,
  { resourceType, resourceName }: ConfigResource
): Result<ResourceKind, Refusal> {
  const kind = kinds.get(resourceType)
  if (kind === undefined) {
    return reject(ErrorCode.INVALID_REQUEST, `Configs of resource type ${resourceType} cannot be changed`)
  }
  const problem = kind.problem(state, resourceName)
  return problem === undefined ? ok(kind) : err(problem)
}

function topicProblem({ image }: ControllerState, name: string): Refusal | undefined {
  if (image.topicByName(name) !== undefined) return undefined
  if (name === '') return refusal(ErrorCode.INVALID_REQUEST, 'A topic needs a name')
  const problem = topicNameProblem(name)
  if (problem !== undefined) return refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, problem)
  return refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} does not exist`)
}

function brokerProblem({ image }: ControllerState, name: string): Refusal | undefined {
  if (name === '' || (/^\d+$/.test(name) && image.brokers.has(BrokerId(Number(name))))) return undefined
  return refusal(ErrorCode.INVALID_REQUEST, `Broker ${name} is not registered`)
}

function nameless(name: string, what: string): Refusal | undefined {
  return name === '' ? refusal(ErrorCode.INVALID_REQUEST, `${what} needs a name`) : undefined
}

export interface ConfigChange {
  readonly records: readonly MetadataRecord[]
  /** A warning for the client about configs that have no effect. */
  readonly warning: string | undefined
}

/** Validates the configs in `after`, and returns the records that replace the resource's current configs with them. */
export function configChange(
  state: ControllerState,
  resource: ConfigResource,
  { kind, after }: { readonly kind: ResourceKind; readonly after: Configs }
): Result<ConfigChange, Refusal> {
  const { resourceType, resourceName } = resource
  const before = state.image.configOverrides(resourceType, resourceName)
  const changed = new Map([...after].filter(([key, value]) => before.get(key) !== value))
  // Each broker config is validated in isolation. For other resource types, the configs are also checked against each
  // other.
  const checked = kind.check(state, resourceType === ConfigResourceType.broker ? changed : after, before)
  if (!checked.ok) return reject(ErrorCode[checked.error.code], checked.error.message)
  const own = resourceType === ConfigResourceType.broker && resourceName !== ''
  const shared = own ? clusterWideKeys.find((name) => changed.has(name)) : undefined
  if (shared !== undefined) return err(notClusterWide(shared))
  const isForOne = (key: ConfigKey | undefined): boolean =>
    key?.dynamicForListener === true || key?.whileRunning === true
  const forOne = own ? undefined : [...changed.keys()].find((name) => isForOne(kind.keyOf(name)))
  if (forOne) return reject(ErrorCode.INVALID_REQUEST, `${forOne} can only be set for one broker at a time`)
  const { values, withoutEffect } = checked.value
  const consequences = kind.consequences?.(state, resourceName, new Map([...after, ...values])) ?? ok([])
  if (!consequences.ok) return consequences
  const sites = sitesOf(state, resource, new Map([...values].filter(([key, value]) => before.get(key) !== value)))
  if (!sites.ok) return sites
  // Tiered storage configs and site configs may both raise gregor.version. The record with the higher level must come
  // last.
  const records = [...consequences.value, ...sites.value]
  for (const [key, value] of values) {
    if (before.get(key) !== value) records.push({ type: 'config', resourceType, resourceName, key, value })
  }
  for (const key of before.keys()) {
    const stays = after.has(key) && (values.has(key) || !changed.has(key))
    if (!stays) records.push({ type: 'config', resourceType, resourceName, key, value: undefined })
  }
  return ok({ records, warning: effectWarning(withoutEffect.filter(({ name }) => changed.has(name))) })
}

function sitesOf(
  state: ControllerState,
  { resourceType, resourceName: name }: ConfigResource,
  changed: Configs
): Consequences {
  if (resourceType === ConfigResourceType.broker) return sitesOfConfigs(state, changed)
  const topic = resourceType === ConfigResourceType.topic ? state.image.topicByName(name) : undefined
  if (topic === undefined) return ok([])
  const partitions = topic.partitions.map(
    ({ partition, replicas }) => state.image.reassignment(topic.id, partition)?.target ?? replicas
  )
  return sitesOfTopic(state, { name, partitions }, changed)
}

/** Leader elections require these configs to be the same on all brokers (KIP-966). */
const clusterWideKeys = ['min.insync.replicas', 'min.insync.racks', 'gregor.leader.racks']

function notClusterWide(key: string): Refusal {
  const message = `${key} must be the same on all brokers: set it as the cluster-wide default (with an empty broker name) or for a topic`
  return refusal(ErrorCode.INVALID_CONFIG, message)
}

/** Returns undefined if all keys have an effect. */
export function effectWarning(withoutEffect: readonly ConfigKey[]): string | undefined {
  return withoutEffect.length === 0 ? undefined : withoutEffect.map(({ name, doc }) => `${name}: ${doc}`).join(' ')
}
