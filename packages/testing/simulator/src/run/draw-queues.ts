import { CompressionCodec } from '@gregor/protocol'
import { withFault } from '../faults/rates.ts'
import type { Backoff, GroupSettings, QueueSettings } from '../workloads/queues/settings.ts'
import { SeededRandom } from '../world/random.ts'
import type { Draw } from './drawn.ts'

/**
 * If the clocks were minutes apart, one leader could consider every message to be due or expired while the next leader
 * did not.
 */
const CLOCK_ERROR_SHARE = 1 / 2_000

/** Uses a separate random generator, so that runs without queues are unaffected. */
export const hasQueues = (seed: number): boolean => new SeededRandom(seed ^ 0x4254).chance(0.1)

/**
 * Uses share groups instead of consumer groups and transactions. The fault phase is longer, because locks are held for
 * 1 s or more.
 */
export function withQueues(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x1191)
  const safetyMs = draw.safetyMs + 2_000
  return {
    ...draw,
    // Most faults should hit groups that are already active, rather than groups that are still being set up.
    warmUpMs: random.chance(0.8) ? 1_200 : 0,
    safetyMs,
    queues: drawQueues(random, safetyMs),
    groups: { classic: false, consumer: undefined },
    transactions: undefined,
    faults: withFault(random.chance(0.4) ? new Map() : draw.faults, 'strikeQueue', random),
    properties: [...draw.properties, ...drawProperties(random)],
    clockErrors: draw.clockErrors.map(({ rate, wallOffsetMs }) => {
      return { rate, wallOffsetMs: wallOffsetMs * CLOCK_ERROR_SHARE }
    })
  }
}

function drawQueues(random: SeededRandom, safetyMs: number): QueueSettings {
  const { NONE, GZIP, SNAPPY, LZ4 } = CompressionCodec
  const groupIds = random.chance(0.8) ? ['queue-0'] : ['queue-0', 'queue-1']
  return {
    partitions: 1 + random.int(3),
    deadLetterPartitions: 1 + random.int(2),
    groups: groupIds.map((groupId) => drawGroup(random, groupId, safetyMs)),
    workersPerGroup: 2 + random.int(3),
    intervalMs: random.pick([20, 50, 100])!,
    keys: random.pick([2, 5, 20])!,
    compression: random.pick([NONE, NONE, GZIP, SNAPPY, LZ4])!,
    transactions: random.chance(0.4),
    deletions: random.chance(0.2)
  }
}

function drawGroup(random: SeededRandom, groupId: string, safetyMs: number): GroupSettings {
  return {
    groupId,
    offsetReset: random.chance(0.85) ? 'earliest' : 'latest',
    readCommitted: random.chance(0.6),
    lockMs: random.pick([1_000, 1_000, 2_000])!,
    deliveryLimit: random.pick([2, 3, 5, 10])!,
    orderedByKey: random.chance(0.5),
    backoff: random.chance(0.4) ? drawBackoff(random) : undefined,
    timeHeaders: random.chance(0.8),
    deadLetters: random.pick(['none', 'references', 'copies', 'copies'] as const)!,
    resetAfterMs: random.chance(0.2) ? random.between(1_000, safetyMs) : undefined
  }
}

function drawBackoff(random: SeededRandom): Backoff {
  const mode = random.pick(['fixed', 'linear', 'exponential'] as const)!
  return { mode, firstMs: random.pick([50, 200])!, maxMs: random.pick([300, 1_000])! }
}

function drawProperties(random: SeededRandom): string[] {
  const pick = (values: readonly number[]): number => random.pick(values)!
  return [
    'group.share.min.session.timeout.ms=1000',
    `group.share.session.timeout.ms=${pick([1_500, 3_000])}`,
    'group.share.min.heartbeat.interval.ms=100',
    'group.share.heartbeat.interval.ms=300',
    'group.share.min.record.lock.duration.ms=1000',
    `group.share.partition.max.record.locks=${pick([100, 2_000])}`,
    `group.share.partition.max.waiting.records=${pick([3, 30, 100_000])}`,
    `share.coordinator.state.topic.num.partitions=${1 + random.int(2)}`,
    `share.coordinator.state.topic.segment.bytes=${pick([2_048, 1 << 20])}`,
    `share.coordinator.snapshot.update.records.per.snapshot=${pick([0, 5, 500])}`,
    `share.coordinator.write.timeout.ms=${pick([500, 5_000])}`
  ]
}
