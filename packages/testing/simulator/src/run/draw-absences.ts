import { withFault } from '../faults/rates.ts'
import { tableTopic } from '../workloads/table.ts'
import { SeededRandom } from '../world/random.ts'
import { MUTANT_SEEDS } from './draw-streams.ts'
import type { Draw } from './drawn.ts'

/** Uses a separate random generator, so that other runs are unaffected. */
export const hasAbsences = (seed: number): boolean =>
  seed > MUTANT_SEEDS && new SeededRandom(seed ^ 0xab5e).chance(0.15)

/** Adds a compacted topic whose tombstones expire while a node is away, and an operator who removes files. */
export function withAbsences(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0xab5f)
  const configs = {
    'cleanup.policy': random.pick(['compact', 'compact,delete'])!,
    'delete.retention.ms': String(random.pick([0, 200])),
    'segment.ms': String(random.pick([150, 400]))
  }
  const table = { name: tableTopic, partitions: 1, replicationFactor: 3, minInsyncReplicas: 2, configs }
  // Compaction needs a leader and some time, which runs with many faults rarely provide.
  const others = random.chance(0.5) ? new Map() : draw.faults
  const absences = withFault(others, 'absence', random)
  const removesFiles = random.chance(0.6)
  return {
    ...draw,
    table: { topics: [table] },
    // The other topics need several segments before one can be removed.
    topicConfigs: { 'segment.ms': '500' },
    warmUpMs: Math.max(draw.warmUpMs, 600),
    safetyMs: Math.max(draw.safetyMs, 3_000),
    faults: removesFiles ? withFault(absences, 'removeFiles', random) : absences,
    moves: draw.moves && { ...draw.moves, disksAtRisk: draw.moves.disksAtRisk || removesFiles },
    properties: [...draw.properties, 'log.cleaner.backoff.ms=100', 'log.cleaner.min.cleanable.ratio=0.01']
  }
}
