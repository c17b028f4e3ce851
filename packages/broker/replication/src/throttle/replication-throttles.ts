import type { BrokerId, Clock, PartitionIndex, Scheduler } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { CatchUpThrottle } from './catch-up-throttle.ts'
import { Throttle } from './throttle.ts'

/** The rates that can be changed while the broker runs. */
export type ReplicationRates = Pick<
  BrokerConfigValues,
  'replica.catchup.max.bytes.per.second' | 'leader.replication.throttled.rate' | 'follower.replication.throttled.rate'
>

/** The limits of this broker for replicas that are not in sync. */
export class ReplicationThrottles {
  /** What it sends to all of them. */
  readonly catchUp: CatchUpThrottle
  /** What it sends, and what it receives, of partitions that operators throttle (KIP-73). */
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

/** Whether a list of throttled replicas names the one of this broker. */
export function isThrottled(replicas: readonly string[], partition: PartitionIndex, self: BrokerId): boolean {
  return replicas.length > 0 && (replicas[0] === '*' || replicas.includes(`${partition}:${self}`))
}
