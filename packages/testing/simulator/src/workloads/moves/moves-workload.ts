import type { Workload } from '../../types.ts'
import type { WorldOf } from '../world-of.ts'
import { Mover } from './mover.ts'

export interface MovesSettings {
  /** Mean time between two requests. */
  readonly intervalMs: number
  /** Whether a node may lose its disk, in which case every partition must always have a second replica. */
  readonly disksAtRisk: boolean
}

export function createMovesWorkload(
  worldOf: WorldOf,
  topics: readonly string[],
  { intervalMs, disksAtRisk }: MovesSettings
): Workload {
  const mover = new Mover(worldOf('moves'), { topics, replicasMin: disksAtRisk ? 2 : 1, intervalMs })
  return {
    name: 'moves',
    start: () => mover.start(),
    stop: () => mover.stop(),
    get idle() {
      return mover.idle
    },
    counts: () => mover.counts,
    check: () => mover.check()
  }
}
