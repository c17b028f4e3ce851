import type { BrokerId, Clock, PartitionIndex, Scheduler } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { CatchUpThrottle } from './catch-up-throttle.ts'
import { Throttle } from './throttle.ts'

export type ReplicationRates = Pick<
  BrokerConfigValues,
  'replica.catchup.max.bytes.per.second' | 'leader.replication.throttled.rate' | 'follower.replication.throttled.rate'
>

export class ReplicationThrottles {
  /** Limits the total rate at which records are sent to out-of-sync replicas. */
  readonly catchUp: CatchUpThrottle
  /** These throttles limit the bytes sent and received for partitions that an operator has throttled (KIP-73). */
  readonly leader: Throttle
  readonly follower: Throttle

  constructor(clock: Clock, scheduler: Scheduler, rates: ReplicationRates) {
    this.catchUp = new CatchUpThrottle(clock, scheduler)
    this.leader = new Throttle(clock, scheduler)
    this.follower = new Throttle(clock, scheduler)
    this.configure(rates)
  }

  configure(rates: ReplicationRates): void {
    this.catchUp.setMax(rates['replica.catchup.max.bytes.per.second'])
    this.leader.setRate(rates['leader.replication.throttled.rate'])
    this.follower.setRate(rates['follower.replication.throttled.rate'])
  }

  close(): void {
    for (const throttle of [this.catchUp, this.leader, this.follower]) throttle.close()
  }
}

/** Whether this broker's replica is in the given list of throttled replicas. */
export function isThrottled(replicas: readonly string[], partition: PartitionIndex, self: BrokerId): boolean {
  return replicas.length > 0 && (replicas[0] === '*' || replicas.includes(`${partition}:${self}`))
}
