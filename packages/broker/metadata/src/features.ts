import type { ConfigRecord } from './config-record.ts'
import { kinds } from './kinds/table.ts'
import type { MetadataImage } from './types.ts'

/** A feature of the cluster (KIP-584), together with the levels that this version supports. */
export interface Feature {
  readonly name: string
  readonly minLevel: number
  readonly maxLevel: number
  /**
   * The feature's level in 0.1.0. This value never changes. It applies until another level is set, so a
   * newer version never enables anything that older nodes do not support. A node that does not report its features
   * supports no level above this one.
   */
  readonly firstLevel: number
  /**
   * The level for a new cluster, if it is higher than `firstLevel`. It is used only if all initial voters support it.
   */
  readonly foundingLevel?: number
  /** The level cannot be changed, because other state would have to change with it. */
  readonly fixed?: true
  /** Describes the capability that each level adds. */
  readonly adds?: Readonly<Record<number, string>>
}

/**
 * The features advertised in ApiVersions. Clients change their behavior based on these levels (transaction.version,
 * group.version …), so never add a level before it is implemented.
 */
export const features: readonly Feature[] = [
  /** Eligible leader replicas, KIP-966. */
  { name: 'eligible.leader.replicas.version', minLevel: 0, maxLevel: 1, firstLevel: 1, fixed: true },
  /**
   * At level 1, groups, transactional ids and share state map to the same internal topic partitions as in Kafka. The
   * level can be changed only while none of these topics exists.
   */
  {
    name: 'gregor.coordinator.version',
    minLevel: 0,
    maxLevel: 1,
    firstLevel: 0,
    foundingLevel: 1,
    adds: { 1: 'assign groups and transactions to coordinators as Kafka does' }
  },
  /** Allows address ranges in ACLs (KIP-1276). An older version would store such a Deny ACL but not enforce it. */
  {
    name: 'gregor.acl.version',
    minLevel: 0,
    maxLevel: 1,
    firstLevel: 0,
    adds: { 1: 'enforce ACLs for address ranges' }
  },
  /** Allows share group configs beyond Kafka's limits. An older version would store such a config but clamp it. */
  {
    name: 'gregor.share.version',
    minLevel: 0,
    maxLevel: 1,
    firstLevel: 0,
    adds: { 1: 'apply this number of delivery attempts or this lock duration' }
  },
  /** The level for Gregor-specific formats, which Kafka's feature levels do not cover. */
  {
    name: 'gregor.version',
    minLevel: 1,
    maxLevel: 7,
    firstLevel: 1,
    adds: {
      2: 'move partitions',
      3: 'keep records in a bucket',
      4: 'link clusters and span sites',
      5: 'run jobs',
      6: 'run connectors',
      7: 'leave incomplete transactions out of a restored topic'
    }
  },
  /** Consumer groups, KIP-848. */
  { name: 'group.version', minLevel: 0, maxLevel: 1, firstLevel: 1, fixed: true },
  /** Voters are identified by their directories, and the set of voters can change at run time (KIP-853). */
  { name: 'kraft.version', minLevel: 0, maxLevel: 1, firstLevel: 1, fixed: true },
  /**
   * The Kafka version of the metadata: 30 is 4.3-IV0, and 33 is 4.4-IV2. Tools use it to determine a cluster's Kafka
   * release. No behavior depends on it, because each 4.4 feature that needs a feature flag has its own.
   */
  { name: 'metadata.version', minLevel: 30, maxLevel: 33, firstLevel: 30 },
  /** Share groups (KIP-932) and their dead-letter queues (KIP-1191). */
  {
    name: 'share.version',
    minLevel: 0,
    maxLevel: 2,
    firstLevel: 0,
    foundingLevel: 2,
    adds: { 1: 'serve share groups', 2: 'write to dead-letter topics' }
  },
  /** Streams groups (KIP-1071). An older version would ignore their records when it becomes their coordinator. */
  {
    name: 'streams.version',
    minLevel: 0,
    maxLevel: 1,
    firstLevel: 0,
    foundingLevel: 1,
    adds: { 1: 'serve streams groups' }
  },
  /**
   * At level 2, ending a transaction bumps the producer epoch, and leaders add partitions to transactions (KIP-890).
   * Coordinators and leaders always support both protocols. Clients choose a protocol based on this level.
   */
  { name: 'transaction.version', minLevel: 0, maxLevel: 2, firstLevel: 2 }
]

/** The feature that controls which Gregor-specific formats may be used. */
export const gregorVersion: Feature = features.find(({ name }) => name === 'gregor.version')!

export const coordinatorVersion: Feature = features.find(({ name }) => name === 'gregor.coordinator.version')!

export const aclVersion: Feature = features.find(({ name }) => name === 'gregor.acl.version')!

export const shareLimitsVersion: Feature = features.find(({ name }) => name === 'gregor.share.version')!

export const shareVersion: Feature = features.find(({ name }) => name === 'share.version')!

/** The error message that clients get while `share.version` is 0. */
export const shareGroupsAreOff =
  'Share groups are disabled in this cluster (share.version is 0). Once all brokers are upgraded, enable them with: gregor queue enable'

export const streamsVersion: Feature = features.find(({ name }) => name === 'streams.version')!

/** The error message that clients get while `streams.version` is 0. */
export const streamsGroupsAreOff =
  'Streams groups are disabled in this cluster (streams.version is 0). Once all brokers are upgraded, enable them with: kafka-features upgrade --feature streams.version=1. Until then, use group.protocol=classic'

export interface LevelRange {
  readonly minLevel: number
  readonly maxLevel: number
}

/** The feature ranges announced to other nodes, such as `group.version=0-1,gregor.version=1-2`. */
export const supportedFeatures: string = features
  .map(({ name, minLevel, maxLevel }) => `${name}=${minLevel}-${maxLevel}`)
  .join()

/**
 * Returns the range of levels that a node supports for a feature. `supported` is the string that the node announced.
 * A registration that 0.1.0 stored has none. A node never announces a feature that is unknown to its version.
 */
export function levelsOf(supported: string | undefined, { name, minLevel: least, firstLevel }: Feature): LevelRange {
  const announced = supported?.split(',').find((entry) => entry.startsWith(`${name}=`))
  const [minLevel, maxLevel] = announced
    ?.slice(name.length + 1)
    .split('-')
    .map(Number) ?? [Math.min(least, firstLevel), firstLevel]
  return { minLevel: minLevel!, maxLevel: maxLevel! }
}

export function finalizedLevel(image: Pick<MetadataImage, 'featureLevels'>, { name, firstLevel }: Feature): number {
  return image.featureLevels.get(name) ?? firstLevel
}

/** Returns `name level` if a feature is finalized at a level that this version does not support. */
export function unsupportedFeature(image: MetadataImage): string | undefined {
  for (const feature of features) {
    const level = finalizedLevel(image, feature)
    if (level < feature.minLevel || level > feature.maxLevel) return `${feature.name} ${level}`
  }
  for (const [name, level] of image.featureLevels.entries()) {
    if (level > 0 && features.every((feature) => feature.name !== name)) return `${name} ${level}`
  }
  return undefined
}

export const featureRecord = ({ name, firstLevel }: Feature, level: number): ConfigRecord =>
  kinds.featureLevels.record(name, level === firstLevel ? undefined : level)
