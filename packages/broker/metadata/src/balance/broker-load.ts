import type { BrokerId } from '@gregor/base'
import type { BalanceBroker, BalancePartition, Resource } from './cluster.ts'
import type { Site } from './site.ts'

/** No broker gets a replica that would fill its disks further than this. */
export const DISK_USE_MAX = 0.8

/** Of one replica. */
export type Size = Pick<BalancePartition, 'bytes' | 'rate'>

export type Amounts = Record<Resource, number>

export const resources = ['replicas', 'bytes', 'rate'] as const satisfies readonly Resource[]

/** What one broker carries. All amounts are whole numbers, so that sums do not depend on the order of their parts. */
export class BrokerLoad {
  readonly id: BrokerId
  readonly site: Site
  readonly state: BalanceBroker['state']
  readonly diskBytes: number
  readonly partitions: BalancePartition[] = []
  readonly carried: Amounts = { replicas: 0, bytes: 0, rate: 0 }
  /** What it would carry if no broker had more to do than another. */
  share: Readonly<Amounts> = { replicas: 0, bytes: 0, rate: 0 }
  #usedBytes: number

  constructor({ id, state, diskBytes, usedBytes }: BalanceBroker, site: Site) {
    this.id = id
    this.site = site
    this.state = state
    this.diskBytes = diskBytes ?? Infinity
    this.#usedBytes = usedBytes ?? 0
  }

  /** What was reported can be older than the newest replicas. */
  get usedBytes(): number {
    return Math.max(this.#usedBytes, this.carried.bytes)
  }

  /** Bytes above what its disks should hold; negative = room. */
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

  /** 1 = its share. Of what nobody carries, all have their share. */
  load(resource: Resource): number {
    return this.share[resource] === 0 ? 1 : this.carried[resource] / this.share[resource]
  }

  /** How much nearer the broker comes to its share by one replica more (`change` = 1) or less (-1). */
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

/** By how much the cost falls, which is the square of what the load is off. */
function gainOf(amount: number, change: number, share: number): number {
  if (share === 0) return 0
  const loadChange = change / share
  return -loadChange * (2 * (amount / share - 1) + loadChange)
}
