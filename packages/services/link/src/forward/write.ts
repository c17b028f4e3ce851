import type { TopicPartition } from '@gregor/client'
import type { AppendEntry, AppendOutcome } from '@gregor/replication'

/** A producer's batch on its way to a link's source. */
export interface Write extends TopicPartition {
  readonly link: string
  readonly entry: AppendEntry
  readonly outcome: Promise<AppendOutcome>
  /** True once the outcome is decided. The batch must not be sent after that. */
  isSettled: boolean
  /** Only the first call has an effect. */
  readonly settle: (outcome: AppendOutcome) => void
}
