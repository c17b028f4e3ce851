import type { BrokerId, TopicId } from '@gregor/base'
import { type ConfigRecord, configRecord } from '../records.ts'
import type { MetadataDelta, MetadataImage } from '../types.ts'
import type { Link, LinkIncident, Mirror } from './types.ts'

type Image = Pick<MetadataImage, 'configOverrides'>

/** The `gregor.version` level that links require. An older broker would accept writes to a mirror. */
export const LINK_LEVEL = 4

// Link state is stored as configs of resource types that Kafka does not have, with JSON values.
/** One resource, with a key for each link. */
const LINKS = 1_030
/** One config resource per topic id, because the whole resource is copied whenever one of its keys changes. */
const MIRRORS = 1_031
/** One resource for each link, with a key for each incident. */
const INCIDENTS = 1_032
/** One resource for each ACL that a link created. The value is the link's name. */
const OWNED_ACLS = 1_033
const PRODUCER_IDS = 1_034

/** Keyed by the stored text. Callers may read the state on every request, so each value is parsed only once. */
const parsed = new Map<string, unknown>()
const PARSED_MAX = 100_000

function parse(text: string): unknown {
  if (!parsed.has(text)) {
    if (parsed.size >= PARSED_MAX) parsed.clear()
    parsed.set(text, JSON.parse(text))
  }
  return parsed.get(text)
}

function valueOf(image: Image, type: number, key: string, name = ''): unknown {
  const text = image.configOverrides(type, name).get(key)
  return text === undefined ? undefined : parse(text)
}

const valuesOf = (image: Image, type: number, name = ''): unknown[] =>
  Array.from(image.configOverrides(type, name).values(), parse)

const jsonRecord = (type: number, name: string, key: string, value: object | undefined): ConfigRecord =>
  configRecord(type, name, key, value && JSON.stringify(value))

export const hasLinks = (image: Image): boolean => image.configOverrides(LINKS, '').size > 0
export const linksOf = (image: Image): Link[] => valuesOf(image, LINKS) as Link[]
export const linkOf = (image: Image, name: string): Link | undefined => valueOf(image, LINKS, name) as Link | undefined
export const linkRecord = (name: string, link: Link | undefined): ConfigRecord => jsonRecord(LINKS, '', name, link)

/** A topic keeps its mirror state after it becomes writable, and even after its link is deleted. */
export const mirrorOf = (image: Image, topicId: TopicId): Mirror | undefined =>
  valueOf(image, MIRRORS, 'mirror', topicId) as Mirror | undefined
export const mirrorsOf = (image: Image & Pick<MetadataImage, 'topics'>, link: string): Mirror[] =>
  Array.from(image.topics.keys(), (id) => mirrorOf(image, id)).filter(
    (mirror): mirror is Mirror => mirror?.link === link
  )
export const mirrorRecord = (topicId: TopicId, mirror: Mirror | undefined): ConfigRecord =>
  jsonRecord(MIRRORS, topicId, 'mirror', mirror)

/**
 * A link recreates a deleted mirror topic with the same topic id. Clients and replicas that have missed the deletion
 * cannot tell the two topics apart, so the new topic's epochs must start above the highest epoch of the deleted one.
 */
export const deletedEpochOf = (image: Image, topicId: TopicId): number | undefined =>
  valueOf(image, MIRRORS, 'deletedEpoch', topicId) as number | undefined
export const deletedEpochRecord = (topicId: TopicId, epoch: number): ConfigRecord =>
  configRecord(MIRRORS, topicId, 'deletedEpoch', String(epoch))

/** Whether only the link may append to the topic. */
export const isReadOnly = (mirror: Mirror | undefined): mirror is Mirror =>
  mirror !== undefined && mirror.state !== 'promoted' && mirror.state !== 'failed-over'

/**
 * Returns the topic's mirror state if its link is forwarding produce requests to the source or is holding them back.
 */
export function forwardingOf(image: Image, topicId: TopicId): Mirror | undefined {
  const mirror = mirrorOf(image, topicId)
  if (!isReadOnly(mirror) || mirror.state === 'stopped') return undefined
  return linkOf(image, mirror.link)?.forwardsWrites === true ? mirror : undefined
}

export const incidentsOf = (image: Image, link: string): LinkIncident[] =>
  valuesOf(image, INCIDENTS, link) as LinkIncident[]

const incidentKey = ({ code, topic, partition }: LinkIncident): string => `${code} ${topic} ${partition ?? ''}`
export const incidentRecord = (link: string, incident: LinkIncident): ConfigRecord =>
  jsonRecord(INCIDENTS, link, incidentKey(incident), incident)
export const removeIncidentRecord = (link: string, incident: LinkIncident): ConfigRecord =>
  jsonRecord(INCIDENTS, link, incidentKey(incident), undefined)

/** Returns the name of the link that created an ACL. */
export const aclOwnerOf = (image: Image, aclText: string): string | undefined =>
  image.configOverrides(OWNED_ACLS, aclText).get('link')
/** Returns the `aclText` of each ACL that the link created. */
export const ownedAclsOf = (image: Image & Pick<MetadataImage, 'acls'>, link: string): string[] =>
  [...image.acls.keys()].filter((text) => aclOwnerOf(image, text) === link)
export const ownedAclRecord = (link: string, aclText: string, isOwned: boolean): ConfigRecord =>
  configRecord(OWNED_ACLS, aclText, 'link', isOwned ? link : undefined)

/**
 * Every cluster allocates producer ids from 0, so an id in a copied batch may collide with one that this cluster has
 * assigned to another producer. When the first link is created, this cluster therefore switches to a random id range.
 * Returns how many ids had been allocated by then, or undefined if the cluster has never had a link.
 */
export const ambiguousProducerIdsEnd = (image: Image): number | undefined =>
  valueOf(image, PRODUCER_IDS, 'end') as number | undefined
export const ambiguousProducerIdsRecord = (end: number): ConfigRecord =>
  configRecord(PRODUCER_IDS, '', 'end', String(end))

export const changesLinks = ({ configs }: Pick<MetadataDelta, 'configs'>): boolean =>
  configs.some(({ type }) => type === LINKS)

export const changedMirrors = ({ configs }: Pick<MetadataDelta, 'configs'>): TopicId[] =>
  configs.filter(({ type }) => type === MIRRORS).map(({ name }) => name as TopicId)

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

const localConfig =
  /^(min\.insync\.|unclean\.leader\.|gregor\.leader\.|(leader|follower)\.replication\.throttled\.|remote\.|local\.retention\.|confluent\.|redpanda\.)/

const schemaConfig = /^confluent\.(key|value)\.(schema\.validation|subject\.name\.strategy)$/

/**
 * A link does not copy the configs for replication, placement, throttles and tiering, because they depend on a
 * cluster's hardware. It copies schema validation configs only if it also copies schemas, because validation would
 * otherwise reject every record.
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
