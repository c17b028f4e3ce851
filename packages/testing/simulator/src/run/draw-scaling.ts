import { withFault } from '../faults/rates.ts'
import { SeededRandom } from '../world/random.ts'
import { perfectClock } from '../world/sim-process.ts'
import type { Draw } from './drawn.ts'

/**
 * In some runs, a new broker starts during the fault phase. If the run has a client that reassigns partitions, that
 * client also uses the new broker. Otherwise, an existing broker is drained, and the balancer moves its partitions.
 */
export function withScaling(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x5ca1e)
  // Share groups are configured before the faults start, and configuring them requires a response from every broker.
  if (draw.queues !== undefined) return draw
  if (!random.chance(draw.moves === undefined ? 0.05 : 0.25)) return draw
  const grown = {
    ...draw,
    addedAfterMs: random.between(0, draw.safetyMs / 2),
    clockErrors: [...draw.clockErrors, perfectClock()],
    // Otherwise the balancer would move replicas to the new broker after a minute, during the final log comparison.
    properties: [...draw.properties, 'gregor.balance.enable=false']
  }
  if (draw.moves !== undefined) return grown
  const drain = { brokerId: 1 + random.int(draw.nodeCount), afterMs: random.between(0, draw.safetyMs / 2) }
  return { ...grown, drain, faults: withFault(draw.faults, 'strikeMove', random) }
}
