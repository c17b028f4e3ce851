import type { BrokerId } from '@gregor/base'
import { expect } from '@jest/globals'
import type { BalanceBroker, BalancePartition, Move } from '../../src/index.ts'
import { type Cluster, closenessOf } from './clusters.ts'

/** Checks the rules that every move must obey. `cluster` is the state before the move. */
export function checkMove(cluster: Cluster, { partition, from, to, replicas }: Move): void {
  const brokers = new Map(cluster.brokers.map((one) => [one.id, one]))
  const [source, target] = [brokers.get(from), brokers.get(to)!]
  expect(target.state).toBe('live')
  expect(source?.state).not.toBe('away')
  expect(partition.pinned).not.toBe('moving')
  if (partition.pinned === 'by hand') expect(source?.state).toBe('leaving')
  expect(partition.replicas).toContain(from)
  expect(partition.replicas).not.toContain(to)
  expect(replicas).toEqual(partition.replicas.map((id) => (id === from ? to : id)))
  expect(target.usedBytes! + partition.bytes).toBeLessThanOrEqual(target.diskBytes! * 0.8)
  const before = crowding(brokers, partition.replicas)
  const after = crowding(brokers, replicas)
  if (source?.state === 'leaving') {
    const others = cluster.brokers.filter((one) => takes(one, partition))
    const possible = others.map(({ id }) =>
      crowding(
        brokers,
        partition.replicas.map((old) => (old === from ? id : old))
      )
    )
    expect(after).toBe(Math.min(...possible))
  } else {
    expect(after).toBeLessThanOrEqual(before)
  }
}

export function takes(broker: BalanceBroker, { replicas, bytes }: BalancePartition): boolean {
  return (
    broker.state === 'live' && !replicas.includes(broker.id) && broker.usedBytes! + bytes <= broker.diskBytes! * 0.8
  )
}

/**
 * Sums the closeness of all replica pairs. The more evenly the replicas are spread, the lower the sum. Racks take
 * priority over hosts.
 */
export function crowding(brokers: ReadonlyMap<BrokerId, BalanceBroker>, replicas: readonly BrokerId[]): number {
  const known = replicas.flatMap((id) => brokers.get(id) ?? [])
  return known.reduce(
    (sum, one, index) => sum + known.slice(0, index).reduce((part, other) => part + closenessOf(one, other), 0),
    0
  )
}
