import type { BrokerVitals, PartitionFacts } from '@gregor/admin/health'
import type { PartitionImage } from '@gregor/metadata'
import type { BrokerDir, BrokerMemoryUse } from '../brokers/responses.ts'
import type { TierVitals } from './tier-vitals.ts'

interface QueueStall {
  readonly group: string
  readonly topic: string
  readonly reason: string
  readonly partitions: number
}

/** State that only the broker itself knows. For compatibility across versions, never change an existing field. */
export interface Vitals extends Omit<BrokerVitals, 'clock'> {
  readonly version: string
  readonly startedMs: number
  readonly dirs: readonly BrokerDir[]
  readonly memory: BrokerMemoryUse
  /**
   * The topics for which delivery to a share group has stalled on this broker. Only brokers that run older versions
   * read this field.
   */
  readonly stalls?: readonly QueueStall[]
  /**
   * The age of each share group's oldest unfinished record, as a fraction of retention.ms. Covers the groups that this
   * broker coordinates. Only brokers that run older versions read this field.
   */
  readonly retentionUsed?: readonly (readonly [group: string, part: number])[]
  /** Absent if the broker runs a version that does not support tiered storage. */
  readonly tier?: TierVitals
}

/** The time when a partition became unhealthy. Unknown if that happened before this broker started. */
export type PartitionOnset = NonNullable<PartitionFacts['onset']>

export interface LocalNode {
  readonly vitals: () => Promise<Vitals>
  readonly knowsController: () => boolean
  readonly onsetOf: (partition: PartitionImage) => PartitionOnset | undefined
  readonly fencedMs: (broker: number) => number | undefined
}
