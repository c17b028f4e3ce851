import type { BrokerId } from '@gregor/base'
import type { BalanceBroker, BalancePartition, Resource } from './cluster.ts'
import type { Location } from './location.ts'

/** A replica is never moved to a broker if the move would raise the broker's disk usage above this fraction. */
export const DISK_USE_MAX = 0.8

export type Size = Pick<BalancePartition, 'bytes' | 'rate'>

export type Amounts = Record<Resource, number>

export const resources = ['replicas', 'bytes', 'rate'] as const satisfies readonly Resource[]

/** The load of one broker. All amounts are integers, so that sums do not depend on the order of addition. */
export class BrokerLoad {
  readonly id: BrokerId
  readonly location: Location
  readonly isSiteDown: boolean
  readonly state: BalanceBroker['state']
  readonly diskBytes: number
  readonly partitions: BalancePartition[] = []
  readonly carried: Amounts = { replicas: 0, bytes: 0, rate: 0 }
  /** The load that the broker would have in a perfectly balanced cluster. */
  share: Readonly<Amounts> = { replicas: 0, bytes: 0, rate: 0 }
  #usedBytes: number

  constructor({ id, state, isSiteDown = false, diskBytes, usedBytes }: BalanceBroker, location: Location) {
    this.id = id
    this.location = location
    this.isSiteDown = isSiteDown
    this.state = state
    this.diskBytes = diskBytes ?? Infinity
    this.#usedBytes = usedBytes ?? 0
  }

  /** The disk usage that the broker reports may not include the newest replicas yet. */
  get usedBytes(): number {
    return Math.max(this.#usedBytes, this.carried.bytes)
  }

  /** The number of bytes by which disk usage exceeds the limit. The value is negative if usage is below the limit. */
  get excessBytes(): number {
    return this.usedBytes - DISK_USE_MAX * this.diskBytes
  }

  get diskUse(): number {
    return this.usedBytes / this.diskBytes
  }

  count(size: Size): void {
    this.#change(size, 1)
  }

  take(size: Size): void {
    this.#change(size, 1)
    this.#usedBytes += size.bytes
  }

  give(size: Size): void {
    this.#change(size, -1)
    this.#usedBytes -= size.bytes
  }

  /** The load relative to the broker's fair share, where 1 means balanced. An unused resource counts as balanced. */
  load(resource: Resource): number {
    return this.share[resource] === 0 ? 1 : this.carried[resource] / this.share[resource]
  }

  /** Returns how much closer the broker gets to its fair share if it gains (+1) or loses (-1) a replica. */
  gain(size: Size, change: 1 | -1): number {
    const { carried, share } = this
    return (
      gainOf(carried.replicas, change, share.replicas) +
      gainOf(carried.bytes, change * size.bytes, share.bytes) +
      gainOf(carried.rate, change * rateOf(size), share.rate)
    )
  }

  #change(size: Size, change: 1 | -1): void {
    this.carried.replicas += change
    this.carried.bytes += change * size.bytes
    this.carried.rate += change * rateOf(size)
  }
}

export function rateOf(size: Size): number {
  return Math.round(size.rate)
}

/** Returns the reduction in cost, where the cost is the squared deviation from the fair share. */
function gainOf(amount: number, change: number, share: number): number {
  if (share === 0) return 0
  const loadChange = change / share
  return -loadChange * (2 * (amount / share - 1) + loadChange)
}
