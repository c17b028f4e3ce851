import { type BrokerId, isEnoughInSync, type SiteRule, siteRuleOf, staying } from '@gregor/base'
import {
  brokerConfigSources,
  ConfigResourceType,
  resolveTopicConfig,
  type BrokerConfig,
  type BrokerConfigSources,
  type TopicConfigValues,
  type TopicKeyName
} from '@gregor/config'
import { type MetadataImage, type PartitionImage, requiredReplicas } from '@gregor/metadata'
import type { PartitionRules } from './partition-change.ts'
import { canLead, type ControllerState } from './state.ts'

export interface TopicRules {
  readonly minIsr: number
  readonly minSites: number
  readonly leaderRacks: readonly string[]
  readonly unclean: boolean
  readonly flushBeforeAck: boolean
}

/** Returns the config sources that a topic falls back to when it has no override. */
export function defaultSources(image: MetadataImage, config: BrokerConfig): BrokerConfigSources {
  return brokerConfigSources(image, config.values['node.id'] as BrokerId, config)
}

const ruleKeys = [
  'min.insync.replicas',
  'min.insync.racks',
  'gregor.leader.racks',
  'unclean.leader.election.enable',
  'flush.before.ack'
] as const satisfies readonly TopicKeyName[]

/**
 * Resolves topic configs once per distinct set of overrides, because fencing a broker may affect thousands of topics.
 * Use each instance for a single operation, because configs may change afterwards.
 */
export function topicRules(image: MetadataImage, config: BrokerConfig): (topic: string) => TopicRules {
  const sources = defaultSources(image, config)
  const known = new Map<string, TopicRules>()
  return (topic) => {
    const overrides = image.configOverrides(ConfigResourceType.topic, topic)
    const set = ruleKeys.map((name) => overrides.get(name) ?? '\0').join('\n')
    const found = known.get(set)
    if (found !== undefined) return found
    const rules = rulesOfConfigs(overrides, sources)
    known.set(set, rules)
    return rules
  }
}

export function rulesOfConfigs(overrides: ReadonlyMap<string, string>, sources: BrokerConfigSources): TopicRules {
  const values: Pick<TopicConfigValues, (typeof ruleKeys)[number]> = resolveTopicConfig(overrides, sources)
  return {
    minIsr: values['min.insync.replicas'],
    minSites: values['min.insync.racks'],
    leaderRacks: values['gregor.leader.racks'],
    unclean: values['unclean.leader.election.enable'],
    flushBeforeAck: values['flush.before.ack']
  }
}

type PartitionReplicas = Pick<PartitionImage, 'topicId' | 'partition' | 'replicas' | 'isr'>

/** Whether a partition's ISR is sufficient for writes with acks=all. */
export function hasEnoughInSync(image: MetadataImage, partition: PartitionReplicas, topic: TopicRules): boolean {
  return isEnoughInSync(partition.isr, minIsrOf(image, partition, topic), sitesOf(image, partition, topic))
}

function sitesOf(image: MetadataImage, partition: PartitionReplicas, { minSites }: TopicRules): SiteRule | undefined {
  if (minSites === 1) return undefined
  const moving = image.reassignment(partition.topicId, partition.partition)
  return siteRuleOf(image, minSites, moving ?? staying(partition.replicas))
}

/** How many replicas of a partition must be in sync for writes with acks=all. */
function minIsrOf(
  image: Pick<MetadataImage, 'reassignment'>,
  partition: PartitionReplicas,
  { minIsr }: Pick<TopicRules, 'minIsr'>
): number {
  return Math.min(minIsr, requiredReplicas(image, partition))
}

export function partitionRules(
  state: Pick<ControllerState, 'image'>,
  partition: PartitionImage,
  topic: TopicRules,
  mayLead = (broker: BrokerId): boolean => canLead(state, broker)
): PartitionRules {
  return {
    canLead: mayLead,
    minIsr: minIsrOf(state.image, partition, topic),
    sites: sitesOf(state.image, partition, topic),
    unclean: allowsUnclean(partition, topic)
  }
}

/**
 * The order in which brokers migrate from Apache Kafka must not affect which records are kept. A partition's `elr` and
 * `lastKnownElr` are both non-empty only from the time it is migrated until its first leader is elected (see
 * `from-kafka.ts`).
 */
export function allowsUnclean({ elr, lastKnownElr }: PartitionImage, { unclean }: TopicRules): boolean {
  return unclean && (elr.length === 0 || lastKnownElr.length === 0)
}
