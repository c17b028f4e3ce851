import type { SiteRule } from '@gregor/base'
import type { TopicPartition } from '@gregor/client'
import type { JobStatus } from '../jobs/status.ts'
import type { LinkStatus } from '../links/status.ts'
import type { DrainStatus } from '../brokers/drain-status.ts'
import type { KnownBroker } from '../brokers/known.ts'
import type { LogDir } from '../brokers/log-dirs.ts'
import type { MoveProgress } from '../moves/copies.ts'
import type { QuorumState } from '../brokers/quorum-state.ts'
import type { TierReports } from '../tier/tier-reports.ts'
import type { TierTrouble } from '../tier/troubles.ts'
import type { GroupState } from '../groups/state.ts'
import type { QueueFacts } from '../why/queue-facts.ts'
import type { RecentHistory } from './history.ts'

/** `isUnknown` means that the failure reveals nothing about the cluster, for example if a permission is missing. */
export type Fact<Value> =
  | { readonly value: Value; readonly failure?: undefined; readonly isUnknown?: undefined }
  | { readonly value?: undefined; readonly failure: string; readonly isUnknown?: boolean }

export interface Facts extends InternalFacts {
  readonly nowMs: number
  /** The broker that collected the facts. Undefined on the command line. */
  readonly checkedBy?: number | undefined
  readonly brokers: readonly BrokerFacts[]
  readonly quorum: Fact<QuorumState>
  readonly partitions: Fact<readonly PartitionFacts[]>
  /** The partitions whose leader cannot use its log, as `topic-partition`. */
  readonly failedLogs: Fact<ReadonlySet<string>>
  readonly moves: Fact<{ readonly moves: readonly MoveProgress[]; readonly drains: readonly DrainStatus[] }>
  readonly queues: Fact<Listing<QueueFacts>>
  /** The streams groups that have members. */
  readonly streams?: Fact<Listing<GroupState>> | undefined
  /** Undefined if the cluster has no tiered storage. */
  readonly tier: TierFacts | undefined
  readonly links?: Fact<readonly LinkStatus[]> | undefined
  readonly jobs?: Fact<readonly JobStatus[]> | undefined
}

/** Data that the Kafka protocol does not expose. The previous and the next release also read it over HTTP. */
export interface InternalFacts {
  readonly vitals: Fact<readonly BrokerVitals[]>
  readonly groups: Fact<Listing<GroupFacts>>
  /** Oldest first. */
  readonly transactions: Fact<Listing<TransactionFacts>>
  /** True if the caller may not describe all topics. */
  readonly hasForbiddenTopics?: boolean
}

/** A list that may be incomplete. If it is, `missing` gives the reasons. */
export interface Listing<Item> {
  readonly items: readonly Item[]
  readonly missing: readonly string[]
}

export interface BrokerFacts extends KnownBroker {
  readonly fencedMs?: number | undefined
  readonly probe: Fact<BrokerProbe>
  /** The status that the broker reports on its own admin port. For missing fields, the checks fall back to `vitals`. */
  readonly status?: Partial<BrokerStatus>
}

export interface BrokerProbe {
  readonly clusterId: string
  readonly liveBrokers: readonly number[]
  /** The supported API versions, as a string that can be compared across brokers. */
  readonly apis: string
  readonly dirs: readonly Pick<LogDir, 'path' | 'offline' | 'usableBytes' | 'totalBytes'>[]
  readonly hasOpenNodePort: boolean
  readonly isTiered: boolean
  /** Undefined if the caller may not read the broker's configs. */
  readonly settings?: BrokerSettings | undefined
}

export interface BrokerSettings {
  readonly adminPort: number | undefined
  /** Whether the broker has the controller role. */
  readonly mayVote: boolean
  /** The ids in `controller.quorum.voters`. */
  readonly voters: readonly number[]
  /** The bucket and the prefix. Null if tiered storage is disabled. */
  readonly bucket: string | null
}

export interface BrokerStatus {
  /** The difference between the broker's clock and the caller's clock, along with the measurement error. */
  readonly clock: { readonly aheadMs: number; readonly uncertainMs: number }
  /** The reasons why clients are being delayed or rejected. Each has the form `cause: advice`. */
  readonly shortages: readonly string[]
  readonly certificateDays: readonly (readonly [listener: string, days: number])[]
}

export interface BrokerVitals extends BrokerStatus, RecentHistory {
  readonly id: number
  readonly version: string
  readonly isController: boolean
  readonly dirs: readonly {
    readonly path: string
    readonly failure: string | null
    readonly isShort: boolean
    /** Excludes the blocks that the file system reserves. */
    readonly usedBytes: number | null
  }[]
  readonly memory: { readonly residentBytes: number; readonly limitBytes: number }
  readonly failedLogs: number
  readonly logsWithMissingRecords: number
  /** Both are absent if the broker runs 0.3.0. */
  readonly logsWithInvalidBatches?: number
  readonly logsWithUnverifiableBatches?: number
  /** Absent if the broker runs 0.3.0. */
  readonly strayLogs?: StrayLogFacts | undefined
  /** The average time to commit a metadata change. */
  readonly commitMs: number
  readonly followerLags: readonly (readonly [follower: string, records: number])[]
  /** The unfenced brokers that did not respond to this broker. */
  readonly silentPeers: readonly number[]
  /** The longest time since one of `silentPeers` first failed to respond. */
  readonly silentForMs: number
  readonly hasTieredTopics: boolean
  readonly roundTrips: readonly (readonly [peer: number, ms: number])[]
  /** The brokers that had no bucket settings when they last registered. */
  readonly brokersWithoutBucket: readonly number[]
  /** Absent unless the broker was migrated from Kafka. */
  readonly migration?: MigrationFacts | undefined
}

/** The directories with records that a broker has set aside. */
export interface StrayLogFacts {
  readonly count: number
  /** A few of them, without the topics that the caller may not describe. */
  readonly first: readonly {
    /** `topic-partition` */
    readonly partition: string
    readonly path: string
    readonly offsets?: { readonly first: number; readonly last: number }
  }[]
}

/** Contains only counts, because the differences name topics and groups that the caller may not be allowed to see. */
interface MigrationFacts {
  readonly differences: number
  /** The number of differences that concern a committed offset. */
  readonly lostOffsets: number
  /** The number of logs that have not been checked yet. */
  readonly pending: number
  /** The file that lists the differences. */
  readonly file: string
}

export interface PartitionFacts extends TopicPartition {
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** The number of replicas that should be in sync. Replicas that are being added by a reassignment do not count. */
  readonly required: number
  readonly minIsr: number
  /** The topic's `min.insync.racks`, and what it requires of this partition. */
  readonly minSites?: number
  readonly sites?: SiteRule | undefined
  /** True if a failed replica cannot leave the ISR, because there is no controller. */
  readonly isIsrStuck?: boolean
  /** When the partition stopped being fully replicated, and when it last lost either a replica or its leader. */
  readonly onset?: { readonly lackingMs?: number; readonly worseMs?: number } | undefined
}

export interface TierFacts extends Pick<TierReports, 'withoutBucket' | 'missing'> {
  /** `partitions` counts all affected partitions, whereas `places` may list only the first few. */
  readonly troubles: readonly (TierTrouble & { readonly partitions: number })[]
  readonly size?: { readonly bytes: number; readonly partitions: number }
}

export interface GroupFacts {
  readonly id: string
  readonly state: string
  readonly lag: number | null
  readonly lagSeconds: number | null
  readonly worst: TopicPartition | null
  /** The recent change in lag, as a number of records. */
  readonly growth: number
  /** The first partition in which the committed offset is beyond the end of the log. */
  readonly beyondEnd?: (TopicPartition & { readonly committedOffset: number; readonly endOffset: number }) | undefined
  /** Describes the last member that left the group. */
  readonly lastLoss?: string | undefined
  /** True if the group has never committed an offset in the worst partition. */
  readonly isUncommitted?: boolean
  /** The number of partitions in which the lag or its age could not be read. */
  readonly unmeasured?: number
  /** The number of records that were deleted before the group read them. */
  readonly expired?: number
  /**
   * Describes the partitions in which the group's position is unknown. These partitions are not included in `lag` and
   * `lagSeconds`.
   */
  readonly unplaced?: Pick<GroupFacts, 'lag' | 'lagSeconds' | 'worst'> & { readonly isBeyondEnd: boolean }
}

export interface TransactionFacts {
  readonly startMs: number
  readonly hanging: boolean
  /** The partitions in which the transaction is holding back the last stable offset. */
  readonly holds: readonly TopicPartition[]
}
