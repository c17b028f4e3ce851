import { withMoveFaults } from '../faults/rates.ts'
import { SeededRandom } from '../world/random.ts'
import { perfectClock } from '../world/sim-process.ts'
import type { Draw } from './drawn.ts'

/**
 * In some runs a new broker starts while faults strike. Where a client moves partitions, it moves them there too. In the other
 * runs an old broker is drained, so that the balancer moves them.
 */
export function withScaling(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x5ca1e)
  // Share groups are configured before the faults begin, which needs an answer from every broker.
  if (draw.queues !== undefined) return draw
  if (!random.chance(draw.moves === undefined ? 0.05 : 0.25)) return draw
  const grown = {
    ...draw,
    addedAfterMs: random.between(0, draw.safetyMs / 2),
    clockErrors: [...draw.clockErrors, perfectClock()],
    // A minute after its start, the new broker would get its share while the run compares the logs.
    properties: [...draw.properties, 'gregor.balance.enable=false']
  }
  if (draw.moves !== undefined) return grown
  const drain = { brokerId: 1 + random.int(draw.nodeCount), afterMs: random.between(0, draw.safetyMs / 2) }
  return { ...grown, drain, faults: withMoveFaults(draw.faults, random) }
}
