import type { BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import type { ScramMechanism } from '@gregor/protocol'
import { aclOfText, aclText } from '../acls/acl.ts'
import type { DelegationToken } from '../delegation-tokens.ts'
import type { Link, LinkIncident, Mirror, StoredCut } from '../links/types.ts'
import type { Leftover, TopicOrigin } from '../tier/types.ts'
import { base64, codec, fields, json, list, marker, number, scramCredential, text } from './codecs.ts'
import { kind, type Kind } from './kind.ts'
import { type ConsoleSession, type FormerReplica, type QuotaEntity, quotaEntityText } from './values.ts'

const topicId = text<TopicId>()
const brokers = list(',', number<BrokerId>())

/**
 * Every kind of metadata that is stored as configs of a resource type that Kafka does not have. A node stops at a
 * record type that it does not know, but it preserves such configs.
 *
 * A change copies its whole resource, so a kind with many values has an id in the resource name. Kinds that share a
 * number differ in their keys, and at most one of them has a variable key.
 */
export const kinds = {
  /** The finalized level of each feature that is not at its `firstLevel`. */
  featureLevels: kind(1_000, { name: text(), key: 'version', value: number() }),
  /** Written as `AclRecord` and `RemoveAclRecord`, because the image has an index of its own for ACLs. */
  acls: kind(1_001, { name: codec(aclText, aclOfText), key: 'acl', value: marker('') }),
  /** By user. */
  scramCredentials: kind(1_002, { name: text(), key: text<ScramMechanism>(), value: scramCredential }),
  /** A random secret that lets all brokers derive the same salt for an unknown user. It is set with the first user. */
  scramSecret: kind(1_002, { name: '', key: 'secret', value: base64 }),
  quotas: kind(1_003, {
    name: codec(quotaEntityText, (stored): QuotaEntity => new Map(JSON.parse(stored) as [string, string | null][])),
    key: text(),
    value: number()
  }),
  delegationTokens: kind(1_004, {
    name: text(),
    key: 'token',
    value: codec<DelegationToken>(
      (token) => JSON.stringify({ ...token, id: undefined }),
      (stored, id) => ({ id, ...(JSON.parse(stored) as Omit<DelegationToken, 'id'>) })
    )
  }),
  /** Written as `ReassignmentRecord`, because the image has an index of its own for reassignments. */
  reassignments: kind(1_005, {
    name: fields(' ', { topicId, partition: number<PartitionIndex>() }),
    key: 'replicas',
    value: fields(' ', { original: brokers, target: brokers })
  }),
  /** The time until which the balancer does not move a range of manually placed partitions. */
  handPlaced: kind(1_006, { name: topicId, key: fields('-', { first: number(), last: number() }), value: number() }),

  leftovers: kind(1_007, { name: '', key: topicId, value: json<Leftover>() }),
  origins: kind(1_008, { name: topicId, key: 'origin', value: json<TopicOrigin>() }),
  /** The metadata index at which each controller term ended, or null for the current term. See `TopicHistory`. */
  terms: kind(1_018, {
    name: '',
    key: text(),
    value: codec<number | null>(
      (end) => String(end ?? 'open'),
      (stored) => (stored === 'open' ? null : Number(stored))
    )
  }),

  /** The index at which the metadata log resumed after the last `gregor recover-quorum`. */
  recoveryIndex: kind(1_020, { name: '', key: 'index', value: number() }),
  /** The leader epoch at which all partitions resumed after that recovery. */
  recoveryEpoch: kind(1_020, { name: '', key: 'epoch', value: number() }),
  /** Set while the controller waits for the brokers' log end offsets. No leaders are elected during the wait. */
  comparingReplicas: kind(1_020, { name: '', key: 'comparing', value: marker('true') }),
  /** The disk of each broker that responded during the recovery. It is 'checked' once the broker has applied it. */
  recoveredDisks: kind(1_020, { name: '', key: text<`${number}`>(), value: text<'surviving' | 'empty' | 'checked'>() }),
  /** The leaderless partitions that wait for storage that a broker no longer has, by partition index. */
  formerReplicas: kind(1_021, {
    name: fields(' ', { broker: number<BrokerId>(), storageId: text(), topicId }),
    key: 'partitions',
    value: json<Readonly<Record<number, FormerReplica>>>()
  }),
  /** The voters whose brokers were unregistered, and that have not been replaced yet. */
  vacancies: kind(1_022, { name: '', key: number<BrokerId>(), value: marker('vacant') }),
  /**
   * A partition's replica is unreconciled from an unclean election or a quorum recovery until it joins the ISR again.
   * It may have acknowledged records that the leader lacks. The replica cannot tell this from its own high watermark,
   * which lags on a follower and after a crash. The list may include replicas that have been moved away since.
   */
  unreconciled: kind(1_023, { name: topicId, key: number(), value: brokers }),

  links: kind(1_030, { name: '', key: text(), value: json<Link>() }),
  /** A topic keeps its mirror state after it becomes writable, and even after its link is deleted. */
  mirrors: kind(1_031, { name: topicId, key: 'mirror', value: json<Mirror>() }),
  /**
   * A link recreates a deleted mirror topic with the same topic id. Clients and replicas that have missed the deletion
   * cannot tell the two topics apart, so the new topic's epochs must start above the highest epoch of the deleted one.
   */
  deletedEpochs: kind(1_031, { name: topicId, key: 'deletedEpoch', value: number() }),
  /** By user and id. A session that is not stored is not valid, so no clock can bring back one that has ended. */
  consoleSessions: kind(1_031, { name: text(), key: text(), value: json<ConsoleSession>() }),
  /** By link. */
  incidents: kind(1_032, { name: text(), key: text(), value: json<LinkIncident>() }),
  /** The name of the link that created an ACL, by `aclText`. */
  aclOwners: kind(1_033, { name: text(), key: 'link', value: text() }),
  /** The link that stored a `Setting`, by `TYPE NAME` and key. It owns the setting while the value has this digest. */
  settingOwners: kind(1_038, { name: text(), key: text(), value: fields(' ', { link: text(), digest: text() }) }),
  /**
   * Every cluster allocates producer ids from 0, so an id in a copied batch may collide with one that this cluster has
   * assigned to another producer. When the first link is created, this cluster therefore switches to a random id range.
   * The value is how many ids had been allocated by then.
   */
  ambiguousProducerIdsEnd: kind(1_034, { name: '', key: 'end', value: number() }),
  /**
   * By link. A topic has `[partitions]` or `[partitions, time]`. Topics without a time of their own use the `[time]` of
   * the key 'shared', so updating a healthy link takes only one record.
   */
  recoveryPoints: kind(1_040, { name: text(), key: text<TopicId | 'shared'>(), value: list(' ', number()) }),
  /** See `ConfigurationsImage`. */
  sharedMinInsyncRacks: kind(1_040, { name: '', key: 'min.insync.racks', value: text() }),
  /** By link. Only a mirror with transactions has a cut. */
  cuts: kind(1_041, { name: text(), key: topicId, value: json<Omit<StoredCut, 'topicId'>>() })
}

/** A row of `kinds`, for code that walks the table. */
export type AnyKind = Kind<unknown[], unknown>

const rows = Object.values(kinds) as AnyKind[]

/** Returns the kind to which a stored config belongs, or undefined for Kafka's configs and for unknown kinds. */
export function kindAt(type: number, name: string, key: string): AnyKind | undefined {
  const candidates = rows.filter((row) => row.hasResource(type, name))
  return candidates.find((row) => row.key === key) ?? candidates.find((row) => typeof row.key !== 'string')
}
