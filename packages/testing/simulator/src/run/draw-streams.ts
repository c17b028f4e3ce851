import { withFault } from '../faults/rates.ts'
import { SeededRandom } from '../world/random.ts'
import type { Draw } from './drawn.ts'

/**
 * Mutation testing uses the seeds up to this one. Their runs must not change, because some mutants are caught by only a
 * single seed.
 */
export const MUTANT_SEEDS = 600

/** A streams group takes the place of two other workloads, so that the average run does not take longer. */
export const hasStreams = ({ groups, transactions }: Draw, seed: number): boolean =>
  seed > MUTANT_SEEDS &&
  groups.consumer !== undefined &&
  transactions !== undefined &&
  new SeededRandom(seed ^ 0x1071).chance(0.6)

/** Replaces a run's other groups and its transactions with a streams group. */
export function withStreams(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x1331)
  const sessionTimeoutMs = random.pick([1_000, 1_500, 2_500])!
  const standbys = random.pick([0, 0, 1, 1, 2])!
  return {
    ...draw,
    // Most faults should hit a group that already has its internal topics.
    warmUpMs: random.chance(0.8) ? 1_200 : 0,
    streams: { sessionTimeoutMs, rebalanceTimeoutMs: random.pick([1_000, 3_000])!, standbys },
    groups: { classic: false, consumer: undefined },
    transactions: undefined,
    // Other runs test the log. A light produce load offsets the cost of the additional topics.
    shape: { topics: [{ ...draw.shape.topics[0]!, partitions: 3 }] },
    log: { batchesPerSecond: 2, deletionsPerSecond: 0, readers: 1 },
    faults: withFault(random.chance(0.3) ? new Map() : draw.faults, 'strikeRevocation', random),
    properties: [
      ...draw.properties,
      'group.streams.min.session.timeout.ms=1000',
      `group.streams.session.timeout.ms=${sessionTimeoutMs}`,
      'group.streams.min.heartbeat.interval.ms=100',
      'group.streams.heartbeat.interval.ms=200',
      `group.streams.initial.rebalance.delay.ms=${random.pick([0, 200])!}`,
      `group.streams.assignment.interval.ms=${random.pick([0, 300])!}`,
      `group.streams.num.standby.replicas=${standbys}`,
      `group.streams.num.warmup.replicas=${random.pick([0, 1, 2, 2])!}`
    ]
  }
}
