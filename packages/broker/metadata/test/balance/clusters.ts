import { BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import * as fc from 'fast-check'
import type { BalanceBroker, BalancePartition, Move } from '../../src/index.ts'

export interface Cluster {
  readonly brokers: readonly BalanceBroker[]
  readonly partitions: readonly BalancePartition[]
}

export function broker(id: number, rack?: string, more: Partial<BalanceBroker> = {}): BalanceBroker {
  return {
    id: BrokerId(id),
    rack,
    host: undefined,
    state: 'live',
    diskBytes: undefined,
    usedBytes: undefined,
    ...more
  }
}

export function partition(
  topic: string,
  index: number,
  replicas: readonly number[],
  more: Partial<BalancePartition> = {}
): BalancePartition {
  return {
    topicId: TopicId(topic),
    topic,
    partition: PartitionIndex(index),
    replicas: replicas.map(BrokerId),
    bytes: 1000,
    rate: 10,
    pinned: undefined,
    ...more
  }
}

export function afterMove(cluster: Cluster, move: Pick<Move, 'partition' | 'from' | 'to' | 'replicas'>): Cluster {
  const { bytes } = move.partition
  const change = new Map([
    [move.from, -bytes],
    [move.to, bytes]
  ])
  return {
    brokers: cluster.brokers.map((one) =>
      one.usedBytes === undefined ? one : { ...one, usedBytes: one.usedBytes + (change.get(one.id) ?? 0) }
    ),
    partitions: cluster.partitions.map((one) =>
      one.topic === move.partition.topic && one.partition === move.partition.partition
        ? { ...one, replicas: move.replicas }
        : one
    )
  }
}

/** Returns a deterministic, seeded generator of numbers between 0 and 1 (mulberry32). */
export function randomFrom(seed: number): () => number {
  let state = seed
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }
}

export interface Shape {
  readonly seed: number
  readonly brokers: number
  readonly racks: number
  /** Hosts per rack, or 0 for one host per broker. */
  readonly hosts: number
  readonly partitionsPerBroker: number
  readonly replicas: number
  readonly oddities: readonly Oddity[]
}

type Oddity = 'giant partition' | 'busy topic' | 'unequal disks' | 'small disks' | 'pins' | 'states' | 'crowded racks'

const oddities: readonly Oddity[] = [
  'giant partition',
  'busy topic',
  'unequal disks',
  'small disks',
  'pins',
  'states',
  'crowded racks'
]

export const shapes: fc.Arbitrary<Shape> = fc.record({
  seed: fc.nat(),
  // Most bugs show up in small clusters, which are also faster to test.
  brokers: fc.oneof(
    { weight: 19, arbitrary: fc.integer({ min: 3, max: 16 }) },
    { weight: 1, arbitrary: fc.integer({ min: 17, max: 100 }) }
  ),
  racks: fc.nat(5),
  hosts: fc.nat(5),
  partitionsPerBroker: fc.integer({ min: 1, max: 12 }),
  replicas: fc.integer({ min: 1, max: 4 }),
  oddities: fc.subarray([...oddities])
})

/**
 * Generates a cluster with uneven racks and hosts and with skewed sizes. Its replicas may be placed anywhere that is
 * valid.
 */
export function clusterOf(shape: Shape): Cluster {
  const random = randomFrom(shape.seed)
  const has = (oddity: Oddity): boolean => shape.oddities.includes(oddity)
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)]!
  const rackOf = (): string | undefined =>
    shape.racks === 0 ? undefined : `rack ${Math.floor(random() ** 1.5 * shape.racks)}`
  const bare = Array.from({ length: shape.brokers }, (_, index) => {
    const rack = rackOf()
    const host = shape.hosts === 0 ? undefined : `host ${Math.floor(random() ** 1.5 * shape.hosts)} in ${rack}`
    return broker(index * 3 + 1, rack, { host })
  })
  const partitions = Array.from({ length: shape.brokers * shape.partitionsPerBroker }, (_, index) => {
    const topic = `topic-${Math.floor(index / 7)}`
    const bytes = Math.floor(Math.exp(random() * 12))
    const replicas = replicasIn(bare, Math.min(shape.replicas, bare.length), random, has('crowded racks'))
    return partition(topic, index % 7, replicas, {
      bytes: has('giant partition') && index === 3 ? 5_000_000 : bytes,
      rate: has('busy topic') && topic === 'topic-0' ? 1e6 : random() < 0.3 ? 0 : random() * bytes,
      pinned: has('pins') && random() < 0.1 ? pick(['moving', 'by hand']) : undefined
    })
  })
  const brokers = bare.map((one) => {
    const carried = partitions.reduce((sum, { bytes, replicas }) => sum + (replicas.includes(one.id) ? bytes : 0), 0)
    const factor = has('small disks') ? 1 + random() : 4
    const mean = partitions.reduce((sum, { bytes, replicas }) => sum + bytes * replicas.length, 0) / bare.length
    return {
      ...one,
      state: has('states') ? pick(['live', 'live', 'live', 'closed', 'leaving', 'away'] as const) : 'live',
      diskBytes: Math.ceil((mean + 1) * factor * (has('unequal disks') ? pick([1, 2, 4]) : 1)),
      usedBytes: carried + 10
    }
  })
  return { brokers, partitions }
}

function replicasIn(
  brokers: readonly BalanceBroker[],
  count: number,
  random: () => number,
  crowded: boolean
): BrokerId[] {
  const chosen: BalanceBroker[] = []
  const rest = brokers.map((one) => ({ one, order: random() })).sort((left, right) => left.order - right.order)
  while (chosen.length < count) {
    const uses = (one: BalanceBroker): number =>
      crowded ? 0 : chosen.reduce((sum, other) => sum + closenessOf(one, other), 0)
    const free = rest.filter(({ one }) => !chosen.includes(one))
    chosen.push(free.reduce((best, next) => (uses(next.one) < uses(best.one) ? next : best)).one)
  }
  return chosen.map(({ id }) => id)
}

/**
 * Measures how likely two different brokers are to fail together. A shared rack outweighs any number of shared hosts.
 */
export function closenessOf(left: BalanceBroker, right: BalanceBroker): number {
  const sharesRack = left.rack !== undefined && left.rack === right.rack
  const sharesHost = left.host !== undefined && left.host === right.host
  return (sharesRack ? 1000 : 0) + (sharesHost ? 1 : 0)
}

export function shuffled(cluster: Cluster, seed: number): Cluster {
  const random = randomFrom(seed)
  const shuffle = <Item>(items: readonly Item[]): Item[] =>
    items
      .map((item) => ({ item, order: random() }))
      .sort((left, right) => left.order - right.order)
      .map(({ item }) => item)
  return { brokers: shuffle(cluster.brokers), partitions: shuffle(cluster.partitions) }
}

/**
 * Creates brokers that each have thirty partitions and plenty of space. Each partition has three replicas, and the
 * partition sizes are skewed.
 */
export function evenCluster(size: {
  readonly brokers: number
  readonly racks: number
  readonly hosts?: number
  readonly seed: number
}): Cluster {
  const random = randomFrom(size.seed)
  const rackOf = (index: number): string | undefined => (size.racks === 0 ? undefined : `rack ${index % size.racks}`)
  const hostOf = (index: number): string | undefined =>
    size.hosts === undefined ? undefined : `host ${index % size.hosts}`
  const brokers = Array.from({ length: size.brokers }, (_, index) =>
    broker(index + 1, rackOf(index), { host: hostOf(index), diskBytes: 1e12, usedBytes: 0 })
  )
  const partitions = Array.from({ length: size.brokers * 30 }, (_, index) => {
    const replicas = [0, 1, 2].map((step) => 1 + ((index + step) % size.brokers))
    const bytes = Math.floor(1e6 * Math.exp(random() * 4))
    return partition(`topic-${Math.floor(index / 10)}`, index % 10, replicas, { bytes, rate: (bytes / 1e4) * random() })
  })
  return { brokers, partitions }
}
