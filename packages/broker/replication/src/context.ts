import type { Clock, KeyedSemaphore, Logger, Scheduler } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import type { FailureDetector } from '@gregor/rpc'
import type { ReplicationConfig, ReplicationLimits } from './config.ts'
import type { FollowerContacts } from './core/follower-contacts.ts'
import type { BrokerDirectory } from './core/leader-state.ts'
import type { ReplicationMeters } from './metrics/replication-metrics.ts'
import type { ControllerContact, OwnRegistration } from './ports.ts'
import type { ColdRecordsOf, TierRemainsOf } from './requests/cold-records.ts'
import type { ReplicationThrottles } from './throttle/replication-throttles.ts'

/** A larger batch is read from a file only once there is memory for it: several such reads at a time would take too much. */
export const LARGE_BATCH_BYTES = 4 * 1024 * 1024

/** What the classes of this package share. */
export interface ReplicationContext {
  readonly self: OwnRegistration
  readonly config: ReplicationConfig
  readonly limits: ReplicationLimits
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Undefined = this broker has no tier. */
  readonly coldRecordsOf: ColdRecordsOf | undefined
  readonly tierRemainsOf: TierRemainsOf | undefined
  readonly meters: ReplicationMeters
  /** How slow other brokers are. */
  readonly detector: FailureDetector
  readonly image: MetadataImage
  readonly brokers: BrokerDirectory
  /** The same, but only followers in `contacts` count as active: others could not keep up if they joined an ISR. */
  readonly connectedBrokers: BrokerDirectory
  readonly contacts: FollowerContacts
  readonly controller: ControllerContact
  /** Lets this broker read one large batch at a time from the files of a log dir for its followers. */
  readonly largeReads: KeyedSemaphore<string>
  readonly throttles: ReplicationThrottles
}

/** Answers what leaders ask about brokers from the metadata. */
export function brokerDirectory(image: MetadataImage): BrokerDirectory {
  return {
    epochOf: (broker) => image.brokers.get(broker)?.epoch,
    isActive: (broker) => {
      const registration = image.brokers.get(broker)
      return registration !== undefined && !registration.fenced && !registration.inControlledShutdown
    }
  }
}

/** Whether the metadata has the registration of this process, not that of an earlier one. */
export function isRegistered({ self, brokers }: ReplicationContext): boolean {
  const epoch = self.brokerEpoch()
  return epoch >= 0 && brokers.epochOf(self.brokerId) === epoch
}
