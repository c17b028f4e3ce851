import { type BrokerLoad, rateOf, resources, type Size } from './broker-load.ts'
import type { ClusterLoad } from './cluster-load.ts'

/** No rebalancing is done as long as every broker is within this fraction of its fair share. */
const TOLERANCE_MAX = 0.1
/** The minimum benefit that justifies a move. It keeps the planner from reacting to every fluctuation in the rates. */
export const VALUE_MIN = 0.1

export function isUneven({ brokers }: ClusterLoad): boolean {
  return brokers.some(isOutsideTolerance)
}

export function unevenBrokers({ brokers }: ClusterLoad): ReadonlySet<BrokerLoad> {
  return new Set(brokers.filter(isOutsideTolerance))
}

function isOutsideTolerance(broker: BrokerLoad): boolean {
  if (broker.state !== 'live' && broker.state !== 'closed') return false
  const off = resources.map((resource) => broker.load(resource) - 1)
  return off.some((one) => one > TOLERANCE_MAX || (one < -TOLERANCE_MAX && broker.state === 'live'))
}

/** The benefit of a move: the cost reduction on both brokers, divided by the replica's share of the mean load. */
export function valueOf({ mean }: ClusterLoad, size: Size, from: BrokerLoad, to: BrokerLoad): number {
  const part = (amount: number, whole: number): number => (whole === 0 ? 0 : amount / whole)
  const parts = part(1, mean.replicas) + part(size.bytes, mean.bytes) + part(rateOf(size), mean.rate)
  return (from.gain(size, -1) + to.gain(size, 1)) / parts
}
