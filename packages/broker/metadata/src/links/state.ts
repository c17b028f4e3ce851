import type { BrokerId, TopicId } from '@gregor/base'
import type { MetadataImage } from '../types.ts'
import type { Link, Mirror } from './types.ts'

/** The `gregor.version` level that links require. An older broker would accept writes to a mirror. */
export const LINK_LEVEL = 4

export const hasLinks = (image: MetadataImage): boolean => image.links.entries().length > 0

export const mirrorsOf = (image: MetadataImage, link: string): Mirror[] =>
  Array.from(image.topics.keys(), (id) => image.mirrors.get(id)).filter(
    (mirror): mirror is Mirror => mirror?.link === link
  )

/** Whether only the link may append to the topic. */
export const isReadOnly = (mirror: Mirror | undefined): mirror is Mirror =>
  mirror !== undefined && mirror.state !== 'promoted' && mirror.state !== 'failed-over'

/** Whether this is a read-only mirror of a topic that the source has deleted, and may have created again. */
export const isOrphan = ({ problem }: Pick<Mirror, 'problem'>): boolean =>
  problem?.code === 'source-topic-deleted' || problem?.code === 'source-topic-recreated'

/**
 * Returns the topic's mirror state if its link is forwarding produce requests to the source or is holding them back.
 */
export function forwardingOf(image: MetadataImage, topicId: TopicId): Mirror | undefined {
  const mirror = image.mirrors.get(topicId)
  if (!isReadOnly(mirror) || mirror.state === 'stopped') return undefined
  return image.links.get(mirror.link)?.forwardsWrites === true ? mirror : undefined
}

/**
 * Whether a link maintains a share group's state in a topic. The group then gets no records from the topic, because its
 * workers would repeat the source's work, and the link would overwrite their acknowledgements.
 */
export function isCopiedQueue(image: MetadataImage, group: string, topicId: TopicId): boolean {
  const mirror = image.mirrors.get(topicId)
  if (!isReadOnly(mirror)) return false
  const { groups = [], copiedShareGroups = [], configuredGroups = [] } = image.links.get(mirror.link) ?? {}
  return groups.length > 0 && (copiedShareGroups.includes(group) || configuredGroups.includes(group))
}

/** Returns the `aclText` of each ACL that the link created. */
export const ownedAclsOf = (image: MetadataImage, link: string): string[] =>
  [...image.acls.keys()].filter((text) => image.aclOwners.get(text) === link)

/**
 * Returns the broker that manages links. It discovers new topics, copies everything except records, and runs link
 * commands.
 */
export function linkManagerOf({ brokers }: Pick<MetadataImage, 'brokers'>): BrokerId | undefined {
  let lowest: BrokerId | undefined
  for (const { id, fenced, inControlledShutdown } of brokers.values())
    if (!fenced && !inControlledShutdown && (lowest === undefined || id < lowest)) lowest = id
  return lowest
}

/** The default of `default.replication.factor` is 1, which would defeat the purpose of a disaster recovery copy. */
export const mirrorFactor = ({ brokers }: Pick<MetadataImage, 'brokers'>, defaultFactor: number): number =>
  defaultFactor > 1 ? defaultFactor : Math.min(3, brokers.size)

const localConfig =
  /^(min\.insync\.|unclean\.leader\.|gregor\.leader\.|(leader|follower)\.replication\.throttled\.|remote\.|local\.retention\.|confluent\.|redpanda\.)/

const schemaConfig = /^confluent\.(key|value)\.(schema\.validation|subject\.name\.strategy)$/

/**
 * Whether only the source can change a mirror's config. The configs for replication, placement, throttles and tiering
 * depend on a cluster's hardware, so an operator may set them here, and a link copies some of them as a `Setting`. It
 * copies schema validation configs only if it also copies schemas, because validation would otherwise reject every record.
 */
export function isCopiedConfig(
  key: string,
  { keepsRecords, schemas }: Pick<Link, 'keepsRecords' | 'schemas'>
): boolean {
  if (schemaConfig.test(key)) return schemas !== 'none'
  return !localConfig.test(key) && !(keepsRecords && key.startsWith('retention.'))
}

/**
 * A promotion adds this to the leader epochs, because clients may still see higher epochs in the old source cluster.
 */
export const PROMOTION_EPOCHS = 1000

/** Kafka Streams deletes the records of a repartition topic as soon as it has committed their offsets (KIP-204). */
export const isRepartitionTopic = (name: string): boolean => name.endsWith('-repartition')
