import type { Workload } from '../../types.ts'
import type { WorldOf } from '../world-of.ts'
import { Mover } from './mover.ts'

/** How often partitions move to other brokers. */
export interface MovesSettings {
  /** Mean time between two requests. */
  readonly intervalMs: number
  /** Whether the disk of a node may be lost: then a partition needs another replica at every moment. */
  readonly disksAtRisk: boolean
}

/** Somebody who moves the partitions of these topics while others use them. */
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
