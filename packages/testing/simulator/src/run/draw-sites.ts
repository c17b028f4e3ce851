import { type FaultKind, withFault } from '../faults/rates.ts'
import { MIN_INSYNC_SITES, rackOf } from '../types.ts'
import { SeededRandom } from '../world/random.ts'
import { mainDir } from '../world/sim-disk.ts'
import { perfectClock } from '../world/sim-process.ts'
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

export const hasSites = (seed: number): boolean => new SeededRandom(seed ^ 0x517e5).chance(0.025)

/** The loss of a site already destroys replicas. Together with one of these faults, it could destroy the last copy. */
const diskLosses: readonly FaultKind[] = ['wipe', 'bitFlip', 'removeLogs', 'logDirFails', 'diskErrors']

/**
 * Places five nodes in three sites, with a latency for each pair of sites. Two sites have two nodes each, so
 * `min.insync.replicas` alone can be met within one site. In half of the runs, the third site has no replicas.
 */
export function withSites(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x517e6)
  const ofNodes = [1, 2, 3, 1, 2]
  const witness = random.chance(0.5) ? 3 : undefined
  const pairs = [
    [1, 2],
    [1, 3],
    [2, 3]
  ] as const
  const distances = pairs.flatMap((pair) => {
    const [near, far] = pair.map((site) => ofNodes.flatMap((own, index) => (own === site ? index + 1 : [])))
    const oneWayMs = random.pick([1, 15, 50])!
    return near!.flatMap((one) => far!.map((other): Distance => ({ nodes: [one, other], oneWayMs })))
  })
  const topics = draw.shape.topics.map((topic) => ({
    ...topic,
    replicationFactor: random.pick([2, 3, 3, 4])!,
    minInsyncReplicas: random.pick([1, 2, 2])!
  }))
  const usual = new Map([...draw.faults].filter(([kind]) => !diskLosses.includes(kind)))
  // Do not set a preferred leader rack if the run has reassignments, because that client expects the replica order to
  // stay as it requested.
  const leaders =
    random.chance(0.5) && draw.moves === undefined ? [`gregor.leader.racks=${rackOf(1 + random.int(2))}`] : []
  return {
    ...draw,
    nodeCount: ofNodes.length,
    sites: { ofNodes, witness },
    distances,
    shape: { topics },
    logDirs: [mainDir],
    clockErrors: ofNodes.map((_, index) => draw.clockErrors[index] ?? perfectClock()),
    faults: withFault(withFault(usual, 'cutSites', random), 'loseSite', random),
    // The balancer would otherwise move replicas after a minute, during the final comparison of the logs.
    properties: [...draw.properties, `min.insync.racks=${MIN_INSYNC_SITES}`, 'gregor.balance.enable=false', ...leaders]
  }
}

function distancesOf(far: number, nodeCount: number, oneWayMs: number): Distance[] {
  const others = Array.from({ length: nodeCount }, (_, index) => index + 1).filter((id) => id !== far)
  return others.map((other) => ({ nodes: [far, other], oneWayMs }))
}
