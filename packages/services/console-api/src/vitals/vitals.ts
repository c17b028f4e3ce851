import type { History } from '@gregor/admin/health'
import type { PartitionImage } from '@gregor/metadata'
import type { BrokerDir, BrokerMemoryUse } from '../brokers/answers.ts'
import type { TierVitals } from './tier-vitals.ts'

interface QueueStall {
  readonly group: string
  readonly topic: string
  readonly reason: string
  readonly partitions: number
}

/** What only a broker itself knows. Brokers of other versions read it: fields may be added, but never changed. */
export interface Vitals {
  readonly id: number
  readonly version: string
  readonly startedMs: number
  readonly clockMs: number
  readonly isController: boolean
  /** Why clients wait or are refused, each with what to do. */
  readonly shortages: readonly string[]
  readonly dirs: readonly BrokerDir[]
  readonly memory: BrokerMemoryUse
  readonly failedLogs: number
  /** How long a change of metadata takes. */
  readonly commitMs: number
  readonly certificateDays: readonly (readonly [listener: string, days: number])[]
  readonly followerLags: readonly (readonly [follower: string, records: number])[]
  /** Where share groups get no new records from this broker. Versions without share groups leave it out. */
  readonly stalls?: readonly QueueStall[]
  /** Of the share groups that it coordinates: the age of the oldest open record, as a part of retention.ms. */
  readonly retentionUsed?: readonly (readonly [group: string, part: number])[]
  /** Versions without tiered storage leave it out. */
  readonly tier?: TierVitals
  readonly history: History
}

/** A time is missing if it lies before the start of this broker. */
export interface PartitionOnset {
  /** Since when it lacks a replica or a leader. */
  readonly lackingMs?: number
  /** When it last lost one. */
  readonly worseMs?: number
}

/** What the console needs of its own node and cannot get by a Kafka request. */
export interface LocalNode {
  readonly vitals: () => Promise<Vitals>
  readonly knowsController: () => boolean
  readonly onsetOf: (partition: PartitionImage) => PartitionOnset | undefined
  readonly fencedMs: (broker: number) => number | undefined
}
