import { type BrokerLoad, rateOf, resources, type Size } from './broker-load.ts'
import type { ClusterLoad } from './cluster-load.ts'

/** Nothing moves for evenness while no broker is further off its share. */
const TOLERANCE_MAX = 0.1
/** What a move must be worth, so that plans do not follow every change of the rates. */
export const VALUE_MIN = 0.1

export function isUneven({ brokers }: ClusterLoad): boolean {
  return brokers.some((broker) => {
    if (broker.state !== 'live' && broker.state !== 'closed') return false
    const off = resources.map((resource) => broker.load(resource) - 1)
    return off.some((one) => one > TOLERANCE_MAX || (one < -TOLERANCE_MAX && broker.state === 'live'))
  })
}

/** By how much a move lowers the cost of both brokers, divided by its size: what it is of what an average broker carries. */
export function valueOf({ mean }: ClusterLoad, size: Size, from: BrokerLoad, to: BrokerLoad): number {
  const part = (amount: number, whole: number): number => (whole === 0 ? 0 : amount / whole)
  const parts = part(1, mean.replicas) + part(size.bytes, mean.bytes) + part(rateOf(size), mean.rate)
  return (from.gain(size, -1) + to.gain(size, 1)) / parts
}
