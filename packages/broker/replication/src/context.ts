import type { Clock, KeyedSemaphore, Logger, Scheduler } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import type { FailureDetector } from '@gregor/rpc'
import type { ReplicationConfig, ReplicationLimits } from './config.ts'
import type { FollowerContacts } from './core/follower-contacts.ts'
import type { BrokerDirectory } from './core/leader-state.ts'
import type { ReplicationMeters } from './metrics/replication-metrics.ts'
import type { ControllerContact, OwnRegistration } from './ports.ts'
import type { ColdRecordsOf, SaveTierStart, TierRemainsOf } from './requests/cold-records.ts'
import type { ReplicationThrottles } from './throttle/replication-throttles.ts'

/**
 * If a batch is larger than this, the broker must reserve memory before reading the batch from a file. The reservation
 * limits the number of concurrent reads.
 */
export const LARGE_BATCH_BYTES = 4 * 1024 * 1024

export interface ReplicationContext {
  readonly self: OwnRegistration
  readonly config: ReplicationConfig
  readonly limits: ReplicationLimits
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Undefined if this broker has no tiered storage. */
  readonly coldRecordsOf: ColdRecordsOf | undefined
  readonly tierRemainsOf: TierRemainsOf | undefined
  readonly saveTierStart: SaveTierStart | undefined
  readonly meters: ReplicationMeters
  /** Estimates how slow other brokers are. */
  readonly detector: FailureDetector
  readonly image: MetadataImage
  readonly brokers: BrokerDirectory
  /** Like `brokers`, but only followers in `contacts` count as active. The others would not be able to stay in sync. */
  readonly connectedBrokers: BrokerDirectory
  readonly contacts: FollowerContacts
  readonly controller: ControllerContact
  /** Ensures that only one large batch per log dir is being read for followers at any time. */
  readonly largeReads: KeyedSemaphore<string>
  readonly throttles: ReplicationThrottles
}

export function brokerDirectory(image: MetadataImage): BrokerDirectory {
  return {
    epochOf: (broker) => image.brokers.get(broker)?.epoch,
    isActive: (broker) => {
      const registration = image.brokers.get(broker)
      return registration !== undefined && !registration.fenced && !registration.inControlledShutdown
    }
  }
}

/** Whether the broker registration in the metadata belongs to this process rather than to an earlier one. */
export function isRegistered({ self, brokers }: ReplicationContext): boolean {
  const epoch = self.brokerEpoch()
  return epoch >= 0 && brokers.epochOf(self.brokerId) === epoch
}
