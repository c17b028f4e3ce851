import type { BrokerVitals, PartitionFacts } from '@gregor/admin/health'
import type { PartitionImage } from '@gregor/metadata'
import type { BrokerDir, BrokerMemoryUse } from '../brokers/responses.ts'
import type { TierVitals } from './tier-vitals.ts'

/** State that only the broker itself knows. Brokers of the previous and the next release also read it. */
export interface Vitals extends Omit<BrokerVitals, 'clock' | 'silentPeers' | 'silentForMs'> {
  readonly startedMs: number
  readonly dirs: readonly BrokerDir[]
  readonly memory: BrokerMemoryUse
  readonly tier: TierVitals
  /** Nothing reads these two fields. Brokers of 0.3.0 send them, and they name groups that a caller may not see. */
  readonly stalls?: unknown
  readonly retentionUsed?: unknown
}

/** The time when a partition became unhealthy. Unknown if that happened before this broker started. */
export type PartitionOnset = NonNullable<PartitionFacts['onset']>

export interface LocalNode {
  readonly vitals: () => Promise<Vitals>
  readonly knowsController: () => boolean
  readonly onsetOf: (partition: PartitionImage) => PartitionOnset | undefined
  readonly fencedMs: (broker: number) => number | undefined
}
