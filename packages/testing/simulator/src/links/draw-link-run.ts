import type { FaultKind, FaultRates } from '../faults/rates.ts'
import { drawDisk, drawNetwork } from '../run/draw.ts'
import { MIN_INSYNC_REPLICAS_DEFAULT } from '../types.ts'
import { SeededRandom } from '../world/random.ts'
import type { Topic, TopicName } from './topics.ts'

export const linkFaultKinds = ['killManager', 'cutLink', 'cutLinkOneWay', 'cutLinkPair'] as const

export type SwitchKind = 'promote' | 'failover'
export type LinkDraw = ReturnType<typeof drawLinkRun>

/** The faults that hit one cluster. None of them destroys data, so any data loss must be caused by the link. */
const clusterFaultKinds: readonly FaultKind[] = [
  'kill',
  'killLeader',
  'killController',
  'powerCut',
  'freeze',
  'stop',
  'isolate',
  'loneController',
  'cutOneWay',
  'clog',
  'slowDisk'
]

export function drawLinkRun(seed: number) {
  const random = new SeededRandom(seed ^ 0x11c5)
  const pick = <Item>(...items: readonly Item[]): Item => random.pick(items)!
  const rates = <Kind>(kinds: readonly Kind[], chance: number, perMinuteMax: number): Map<Kind, number> =>
    new Map(kinds.filter(() => random.chance(chance)).map((kind) => [kind, random.between(2, perMinuteMax)]))
  const clusterFaults = (): FaultRates => rates(clusterFaultKinds, 0.15, 15)
  const firstSwitch = pick<SwitchKind>('promote', 'failover')
  const wayBack = pick<SwitchKind>('promote', 'promote', 'failover')
  const forwardsWrites = random.chance(0.3)
  return {
    /** The link is reversed after each switchover. */
    switches: [firstSwitch, wayBack].slice(0, pick(0, 1, 1, 2, 2, 2)),
    topics: drawTopics(random),
    forwardsWrites,
    /**
     * Whether the second cluster assigns a producer id before the link exists, so that both clusters use the same id.
     */
    hasAmbiguousId: !forwardsWrites && random.chance(0.3),
    /** A low limit makes the mirror lag, so compaction at the source can overtake the initial copy. */
    bytesPerSecond: random.chance(0.2) ? 8_192 : undefined,
    isJobTransactional: random.chance(0.6),
    oneWayMs: pick(1, 15, 40, 100),
    warmUpMs: pick(500, 2_000, 5_000),
    network: { ...drawNetwork(random), raftLoss: 0, windowBytes: 8 << 20 },
    disk: { ...drawDisk(random), writeMs: { least: 0, most: 0 } },
    clusterFaults: [clusterFaults(), clusterFaults()],
    linkFaults: rates(linkFaultKinds, 0.35, 20),
    /** The probability of injecting a fault right after a mirror changes state or the link reports an incident. */
    stepFaultChance: pick(0, 0.2, 0.5),
    wallOffsetsMs: Array.from({ length: 6 }, () => (random.chance(0.7) ? 0 : random.between(-300, 300))),
    properties: [
      'default.replication.factor=3',
      `min.insync.replicas=${MIN_INSYNC_REPLICAS_DEFAULT}`,
      'broker.session.timeout.ms=3000',
      'broker.heartbeat.interval.ms=700',
      'replica.lag.time.max.ms=3000',
      `metadata.log.max.record.bytes.between.snapshots=${pick(4_000, 20_000_000)}`,
      'offsets.topic.num.partitions=1',
      'transaction.state.log.num.partitions=1',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms=1000',
      'group.consumer.min.session.timeout.ms=1000',
      'group.consumer.session.timeout.ms=3000',
      'group.consumer.min.heartbeat.interval.ms=100',
      'group.consumer.heartbeat.interval.ms=1000',
      `replica.high.watermark.checkpoint.interval.ms=${pick(500, 5_000)}`,
      'log.cleaner.backoff.ms=500',
      `log.journal.partitions.min=${pick(0, 2, 16)}`
    ]
  }
}

function drawTopics(random: SeededRandom): Topic[] {
  const topic = (name: TopicName, partitions = 1, configs = {}, replicationFactor = 3): Topic => ({
    name,
    partitions,
    replicationFactor,
    configs: { 'segment.bytes': String(random.pick([1_024, 1 << 20])), 'retention.ms': '-1', ...configs }
  })
  const compaction = {
    'cleanup.policy': 'compact',
    'segment.bytes': '1024',
    'min.cleanable.dirty.ratio': '0.01',
    'delete.retention.ms': String(random.pick([2_000, 86_400_000]))
  }
  const unclean = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' }
  return [
    topic('orders', 2),
    topic('results'),
    topic('accounts', 3),
    ...(random.chance(0.6) ? [topic('compacted', 1, compaction)] : []),
    ...(random.chance(0.4) ? [topic('trimmed')] : []),
    ...(random.chance(0.25) ? [topic('unclean', 1, unclean, 2)] : []),
    ...(random.chance(0.15) ? [topic('recreated')] : [])
  ]
}
