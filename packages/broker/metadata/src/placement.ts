import { type BrokerId, groupBy, siteOfRack } from '@gregor/base'

export interface PlacementBroker {
  readonly id: BrokerId
  readonly rack: string | undefined
  readonly host: string | undefined
}

export interface PlacementRequest {
  /** The brokers that can receive replicas. The list must not be empty. */
  readonly brokers: readonly PlacementBroker[]
  readonly partitionCount: number
  /** Must not exceed the number of brokers. */
  readonly replicationFactor: number
  /** A random start position, so that single-partition topics do not all land on the same broker. */
  readonly start: number
  /** The index of the first new partition, if partitions are being added to an existing topic. */
  readonly firstPartition?: number
  /** Ranks the brokers as leader candidates. Only brokers with the lowest rank are chosen as preferred leaders. */
  readonly leaderRank?: (broker: BrokerId) => number
}

/**
 * Returns the replicas of each partition, preferred leader first. Leaders are distributed evenly. The replicas of a
 * partition are on different brokers. Where possible, they are in different sites or, failing that, in different racks
 * or on different hosts. A leader's followers change with each round, so that the load of a dead broker is spread over all other brokers.
 */
export function placeReplicas(request: PlacementRequest): BrokerId[][] {
  const sorted = request.brokers.toSorted((left, right) => left.id - right.id)
  const ring = interleave(interleave(interleave(sorted, hostOf), rackOf), siteOf)
  const { partitionCount, replicationFactor, start, firstPartition = 0, leaderRank = () => 0 } = request
  const ranks = ring.map(({ id }) => leaderRank(id))
  const best = Math.min(...ranks)
  const leaders = ranks.flatMap((rank, place) => (rank === best ? place : []))
  return Array.from({ length: partitionCount }, (_, index) => {
    const turn = firstPartition + index
    const leader = leaders[(start + turn) % leaders.length]!
    const shift = Math.floor((start + turn) / leaders.length)
    return replicasFrom(ring, leader, shift, replicationFactor).sort(
      (left, right) => leaderRank(left) - leaderRank(right)
    )
  })
}

/** Picks the leader and then the next brokers in the ring. Prefers unused sites, then racks, then hosts. */
function replicasFrom(ring: readonly PlacementBroker[], leader: number, shift: number, count: number): BrokerId[] {
  const first = ring[leader]!
  const others = Array.from({ length: ring.length - 1 }, (_, step) => {
    const place = (step + shift) % (ring.length - 1)
    return ring[(leader + 1 + place) % ring.length]!
  })
  const chosen = [first]
  while (chosen.length < count) {
    const uses = (broker: PlacementBroker, groupOf: GroupOf): number =>
      chosen.filter((other) => groupOf(other) === groupOf(broker)).length
    const isBetter = (left: PlacementBroker, right: PlacementBroker): boolean =>
      (uses(left, siteOf) - uses(right, siteOf) ||
        uses(left, rackOf) - uses(right, rackOf) ||
        uses(left, hostOf) - uses(right, hostOf)) < 0
    const candidates = others.filter((broker) => !chosen.includes(broker))
    chosen.push(candidates.reduce((best, broker) => (isBetter(broker, best) ? broker : best)))
  }
  return chosen.map((broker) => broker.id)
}

type GroupOf = (broker: PlacementBroker) => string | BrokerId

/** A broker without a rack is treated as being in a rack of its own. */
const rackOf: GroupOf = ({ id, rack }) => rack ?? id
const siteOf: GroupOf = ({ id, rack }) => (rack === undefined ? id : siteOfRack(rack))
const hostOf: GroupOf = ({ id, host }) => host ?? id

/** Orders brokers round-robin by group, so that neighbors are in different groups. */
function interleave(brokers: readonly PlacementBroker[], groupOf: GroupOf): PlacementBroker[] {
  const groups = [...groupBy(brokers, groupOf).values()]
  const ring: PlacementBroker[] = []
  for (let round = 0; ring.length < brokers.length; round++) ring.push(...groups.flatMap((group) => group[round] ?? []))
  return ring
}
