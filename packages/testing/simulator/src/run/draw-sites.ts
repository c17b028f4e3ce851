import { withFault } from '../faults/rates.ts'
import { SeededRandom } from '../world/random.ts'
import type { Distance, Draw } from './drawn.ts'

/** In 20% of runs, one or two nodes have high latency. In 10% of runs, links between replicas are cut. */
export function withDistances(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x517e)
  const faults = random.chance(0.9) ? draw.faults : withFault(draw.faults, 'cutReplicaLink', random)
  if (!random.chance(0.2)) return { ...draw, faults }
  const far = Array.from({ length: 1 + random.int(2) }, () => 1 + random.int(draw.nodeCount))
  return { ...draw, faults, distances: far.flatMap((id) => distancesOf(id, draw.nodeCount, random.between(5, 60))) }
}

export const hasSteadyLoad = (seed: number): boolean => new SeededRandom(seed ^ 0x57ead).chance(0.05)

/**
 * Sets up one partition and one distant node. The producers' pauses are always shorter than a round trip to that node.
 * Links between the replicas are cut in one direction. Everything else is fast and healthy, so the cuts last long
 * enough to change the ISR.
 */
export function withSteadyLoad(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x57eae)
  const topic = { ...draw.shape.topics[0]!, partitions: 1, replicationFactor: 3, minInsyncReplicas: 2 }
  return {
    ...draw,
    shape: { topics: [topic] },
    transactions: undefined,
    moves: undefined,
    log: { batchesPerSecond: 40, deletionsPerSecond: 0, readers: 1, valueBytesMin: 0 },
    network: { ...draw.network, delayMs: { least: 0.1, most: 2 } },
    disk: { syncMs: { least: 0.2, most: 3 }, writeMs: { least: 0, most: 0 } },
    distances: distancesOf(1 + random.int(draw.nodeCount), draw.nodeCount, random.between(60, 110)),
    faults: new Map([['cutReplicaLink', random.between(40, 90)]]),
    safetyMs: random.between(3_500, 5_000)
  }
}

function distancesOf(far: number, nodeCount: number, oneWayMs: number): Distance[] {
  const others = Array.from({ length: nodeCount }, (_, index) => index + 1).filter((id) => id !== far)
  return others.map((other) => ({ nodes: [far, other], oneWayMs }))
}
