import { SeededRandom } from '../world/random.ts'
import { perfectClock } from '../world/sim-process.ts'
import type { Draw } from './drawn.ts'

/**
 * Half of the runs use `gregor.version` 4, and some of those repeatedly lower and raise that feature level. One run in
 * eight also has brokers that are not voters, to which the voters relay the metadata.
 */
export function withObservers(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x0b5e)
  if (random.chance(0.5)) return draw
  const raised = {
    ...draw,
    levels: { togglesEveryMs: random.chance(0.2) ? random.between(200, 1_500) : undefined },
    properties: [...draw.properties, 'gregor.quorum.relay.observers.min=1']
  }
  if (random.chance(0.75)) return raised
  // The first two observers are assigned to different voters, so at least one of them has a relay.
  const nodeCount = Math.max(draw.nodeCount, VOTERS + 2)
  return {
    ...raised,
    nodeCount,
    voterCount: VOTERS,
    warmUpMs: Math.max(draw.warmUpMs, RELAYING_STARTS_MS),
    clockErrors: [...draw.clockErrors, ...Array.from({ length: nodeCount - draw.nodeCount }, perfectClock)],
    // Otherwise the balancer might move replicas during the final log comparison.
    properties: [...raised.properties, 'gregor.balance.enable=false']
  }
}

const VOTERS = 3
const RELAYING_STARTS_MS = 500
