import type { TopicId } from '@gregor/base'
import type { Acl } from '../acls/acl.ts'
import type { ConfigRecord } from '../config-record.ts'

/** A link copies topics from another cluster, which is called the source. Links are stored as JSON. */
export interface Link {
  readonly name: string
  /** The source's addresses, as `host:port`. */
  readonly bootstrap: readonly string[]
  /** The name of an entry in `gregor.link.clients`. Passwords stay in that file, and never enter the metadata. */
  readonly client?: string | undefined
  /** The link stops if another cluster responds at the source's addresses. */
  readonly sourceClusterId: string
  /**
   * The state becomes `ended` when all of the link's topics are promoted or failed over together. The link then creates
   * no more mirrors.
   */
  readonly state: 'running' | 'paused' | 'ended'
  /** Topic name patterns, in which `*` matches any text. */
  readonly topics: readonly string[]
  readonly excludedTopics: readonly string[]
  /** The groups whose offsets are copied, with the same wildcard syntax as `topics`. */
  readonly groups: readonly string[]
  readonly copiesAcls: boolean
  /** Whether to mirror `_schemas`, poll a registry, or copy no schemas. */
  readonly schemas: 'topic' | { readonly registryUrl: string } | 'none'
  /** Set if `schemas` is `none` because this cluster's registry was in use, and not by the operator's choice. */
  readonly isRegistryTaken?: boolean | undefined
  /** If true, a mirror has its own retention, and keeps records that the source has deleted. */
  readonly keepsRecords: boolean
  /** If true, writes to a mirror are passed to the source instead of being rejected. */
  readonly forwardsWrites: boolean
  /** The throughput limit per broker. */
  readonly bytesPerSecond?: number | undefined
  /** The source's share groups whose state the link copies. See `isCopiedQueue`. */
  readonly copiedShareGroups?: readonly string[] | undefined
  /** The groups whose configs the link has copied, and removes when the source does. */
  readonly configuredGroups?: readonly string[] | undefined
  /** The topics for which a promotion has added a `fenceAcl` at the source. The link does not copy these ACLs. */
  readonly fencedTopics?: readonly string[] | undefined
  readonly jobs?: readonly LinkedJob[] | undefined
  /** What each task that copies state found when it last reached the source. A task that never did has no entry. */
  readonly differences?: Readonly<Record<string, readonly LinkDifference[]>> | undefined
  /** The mirrors whose records differed from the source's when they were last verified. */
  readonly differingRecords?: readonly (LinkDifference & { readonly topicId: TopicId })[] | undefined
  /** What the old source had, when it was last seen, beyond the points at which this cluster took over. */
  readonly strandedRanges?: readonly StrandedRange[] | undefined
  /** The ranges that an operator has seen. Only records beyond their ends are reported. */
  readonly acknowledgedRanges?: readonly StrandedRange[] | undefined
}

/** Offsets of one partition of the old source that this cluster does not have. */
export interface StrandedRange {
  readonly topic: string
  readonly partition: number
  /** The mirror's `sinceMs`, which identifies the change of sides. Undefined if the topic was never copied. */
  readonly sinceMs?: number | undefined
  readonly offset: number
  readonly endOffset: number
  /** Markers and aborted records do not count. */
  readonly records: number
  /** The number of transactions that have only their commit marker in the range. */
  readonly commits: number
  /** If false, `records` is an upper bound. */
  readonly isExact: boolean
}

/** A job of the source that a link copies, or has copied. The link copies its state topic whatever the patterns are. */
export interface LinkedJob {
  readonly name: string
  /** The job's id at the source. */
  readonly id: string
  readonly stateTopic: string
  /** The topics with which it changes sides: its outputs, or a sink's inputs. */
  readonly topics: readonly string[]
  /** The topics for its rejected records or dead letters, which follow it. */
  readonly rejects: readonly string[]
  readonly isSink: boolean
  /**
   * Set by the entry that makes its state topic writable, or ends the link. From then on it is this cluster's job, and its
   * group is not copied. A job that has always been this cluster's has an empty `id`.
   */
  readonly hasMoved?: true | undefined
}

/**
 * - `copying`: the leaders fetch from the source, unless the link is paused.
 * - `paused`: an operator has paused this topic.
 * - `stopped`: copying cannot continue, for the reason in `problem`.
 * - `promoting`: the leaders still fetch, and hold the writes that they would otherwise forward.
 * - `closing`: the leaders append nothing, so that the end of each partition can be read.
 * - `promoted`, `failed-over`: the topic accepts writes, like any other topic.
 */
export type MirrorState = 'copying' | 'paused' | 'stopped' | 'promoting' | 'closing' | 'promoted' | 'failed-over'

/** Describes why a link or a mirror does not work, and what the operator should do. */
export interface LinkProblem {
  /** A stable, machine-readable code, such as `source-unreachable`. */
  readonly code: string
  readonly message: string
  readonly nextStep: string
}

/** Something that the source has, but that this cluster lacks or has differently. */
export interface LinkDifference extends LinkProblem {
  readonly topic?: string | undefined
}

export interface RemovedRecords {
  /** The removed offsets are not used again, so a consumer that has read them skips no later record. */
  readonly endOffset: number
  /** For a tiered topic, the transactions that began before the removed records and lose their commit markers. */
  readonly undone?:
    | readonly { readonly producerId: number; readonly producerEpoch: number; readonly firstOffset: number }[]
    | undefined
}

/** The position at which a partition stopped being a mirror. */
export interface PromotionPoint {
  readonly offset: number
  /**
   * The leader epoch of the last copied batch, or -1. For a partition that was added later, this is its first leader
   * epoch minus `PROMOTION_EPOCHS`.
   */
  readonly sourceEpoch: number
  /** The end offset of the last copied batch. Set if the source has an offset gap between that batch and `offset`. */
  readonly gapOffset?: number | undefined
  /** Set if a failover removes the copied records from `offset` on, so that no transaction is torn. */
  readonly removed?: RemovedRecords | undefined
}

/** A topic that a link copies, or has copied. */
export interface Mirror {
  readonly link: string
  readonly topicId: TopicId
  /** Whether `topicId` is also the topic's id in the source cluster. A source older than Kafka 2.8 has no topic ids. */
  readonly hasSourceId: boolean
  readonly state: MirrorState
  /**
   * While the state is `closing`, this field distinguishes a promotion from a failover. It also allows a failover to be
   * undone.
   */
  readonly previousState?: MirrorState | undefined
  /**
   * The number of times that the mirroring direction has been reversed. The cluster with the higher count has the newer
   * records.
   */
  readonly reversals?: number | undefined
  /** When the state last changed, by the controller's clock. */
  readonly sinceMs: number
  /** The time at which a link reversal adopted this cluster's own topic, turning it into a mirror. */
  readonly adoptedAtMs?: number | undefined
  /** For an adopted topic, the promotion points of the cluster that took it over. */
  readonly takeoverPoints?: readonly PromotionPoint[] | undefined
  /** For an adopted topic, the time at which the other cluster took it over. */
  readonly takeoverAtMs?: number | undefined
  /**
   * For an adopted topic, the `ambiguousProducerIdsEnd` of the other cluster. Producer ids above that value cannot have
   * been assigned by both clusters.
   */
  readonly sourceProducerIdsEnd?: number | undefined
  readonly problem?: LinkProblem | undefined
  /**
   * One promotion point per partition, once the topic is writable. A partition that was added after the promotion has
   * offset 0.
   */
  readonly promotionPoints?: readonly PromotionPoint[] | undefined
  /** How far the mirror was behind its source at the time of a failover, if that was known. */
  readonly lostMs?: number | undefined
  /** While a failover is closing the mirror, whether it keeps all records even if that tears transactions. */
  readonly allowsTorn?: boolean | undefined
}

/** An event in which records were lost or removed. It is stored, so that it is still reported after a restart. */
export interface LinkIncident extends LinkProblem {
  readonly topic: string
  readonly partition?: number | undefined
  readonly atMs: number
}

/**
 * A guarantee that the mirror has every record that the source had committed by `atMs`. It covers the topic's first
 * `partitions` partitions.
 */
export interface StoredRecoveryPoint {
  readonly topicId: TopicId
  readonly partitions: number
  readonly atMs: number
}

/** The source's end offsets of a topic at one moment. All mirrors that share transactions with it have reached theirs. */
export interface StoredCut {
  readonly topicId: TopicId
  /**
   * When the ends were first read, by the clock of the broker that manages links. It is not renewed while the topic is
   * idle, so use the recovery point to tell what a failover loses.
   */
  readonly atMs: number
  /** One offset for each partition that the topic had then. */
  readonly ends: readonly number[]
  /**
   * If true, the source held its commits, so each transaction is finished everywhere or nowhere below the ends.
   * Otherwise, a transaction with a commit marker below the ends has all its records here, but maybe not all markers.
   */
  readonly isExact: boolean
  /** For a cut that is not exact, the earlier ends that the copied group offsets rely on. */
  readonly floors?: readonly number[] | undefined
}

export interface NewMirror extends Pick<
  Mirror,
  'reversals' | 'takeoverPoints' | 'takeoverAtMs' | 'sourceProducerIdsEnd'
> {
  readonly name: string
  readonly sourceTopicId: TopicId | undefined
  readonly partitions: number
  /**
   * The leader epoch of each partition in the source cluster. It is needed because a failover may happen before the
   * mirror's leaders have contacted the source.
   */
  readonly sourceEpochs?: readonly number[] | undefined
  /** The source's configs. The controller ignores those for which `isCopiedConfig` is false. */
  readonly configs: Readonly<Record<string, string>>
  /** Turns an existing topic with the source's topic id into a mirror. This is how a link is reversed. */
  readonly adoptsTopic?: boolean | undefined
}

export interface MirrorTransition extends Pick<
  Mirror,
  'topicId' | 'state' | 'problem' | 'promotionPoints' | 'lostMs' | 'allowsTorn'
> {
  /** The whole change is rejected if the mirror is in any other state. */
  readonly from: readonly MirrorState[]
}

/**
 * A value that either a link or an operator may set, in its stored form: a quota, a SCRAM credential, or a topic config
 * that depends on the cluster. An undefined value removes it.
 */
export type Setting = Omit<ConfigRecord, 'type'>

/** A request to the active controller. Each change is one metadata entry, so it takes effect entirely or not at all. */
export type LinkChange =
  /** Raises `gregor.version` to 4 if necessary. Repeating an identical request succeeds. */
  | { readonly kind: 'create-link'; readonly link: Link }
  /** Creates or replaces the link, turns the existing topics into mirrors, and removes the ACLs that fenced them. */
  | {
      readonly kind: 'reverse-link'
      readonly link: Link
      readonly topics: readonly NewMirror[]
      readonly removedAcls: readonly Acl[]
    }
  | {
      readonly kind: 'update-link'
      readonly name: string
      readonly fields: Partial<Omit<Link, 'name'>>
      /** The fields to remove, because JSON has no undefined. */
      readonly unset?: readonly ('client' | 'bytesPerSecond')[]
    }
  /** Rejected while any of the link's topics is read-only. Topics and ACLs are kept. */
  | { readonly kind: 'delete-link'; readonly name: string }
  | { readonly kind: 'add-mirror'; readonly link: string; readonly topic: NewMirror }
  /** Adds partitions up to the given count, or replaces all copied configs. */
  | {
      readonly kind: 'update-mirror'
      readonly topicId: TopicId
      readonly partitions?: number | undefined
      readonly configs?: NewMirror['configs'] | undefined
    }
  /** A transition to a writable state adds 1,000 to the leader epochs. */
  | {
      readonly kind: 'move-mirrors'
      readonly link: string
      readonly transitions: readonly MirrorTransition[]
      readonly linkState?: Link['state'] | undefined
    }
  /** Raises each leader epoch to `sourceEpoch` + 100, or increments the epoch if it has already reached that value. */
  | {
      readonly kind: 'raise-epochs'
      readonly partitions: readonly {
        readonly topicId: TopicId
        readonly partition: number
        readonly sourceEpoch: number
      }[]
    }
  /** Replaces the ACLs that the link owns with this list. An ACL that the link did not create is never removed. */
  | { readonly kind: 'copy-acls'; readonly link: string; readonly acls: readonly Acl[] }
  /** Stores or removes each setting, unless an operator or another link has given it its value. */
  | { readonly kind: 'copy-settings'; readonly link: string; readonly settings: readonly Setting[] }
  /** Replaces the link's jobs, except for those that have moved. */
  | { readonly kind: 'copy-jobs'; readonly link: string; readonly jobs: readonly LinkedJob[] }
  /** Replaces an earlier incident with the same code, topic and partition. */
  | { readonly kind: 'add-incident'; readonly link: string; readonly incident: LinkIncident }
  /** Replaces all recovery points of the link. */
  | { readonly kind: 'store-recovery-points'; readonly link: string; readonly points: readonly StoredRecoveryPoint[] }
  /**
   * Replaces the cuts of these topics, and raises `gregor.version` to 7 if necessary. The whole change is rejected if a
   * mirror is closing or writable, or if its `epochSumOf` has changed since its leaders reported their progress.
   */
  | {
      readonly kind: 'store-cuts'
      readonly link: string
      /** The sender. One that has been replaced could move a cut back, behind the offsets that its successor has copied. */
      readonly manager: number
      readonly cuts: readonly (StoredCut & { readonly epochSum: number })[]
    }
  | { readonly kind: 'forget-cut'; readonly link: string; readonly topicId: TopicId }
  /** Also forgets the topic's cut. */
  | { readonly kind: 'forget-recovery-point'; readonly link: string; readonly topicId: TopicId }
  | { readonly kind: 'clear-incidents'; readonly link: string }
