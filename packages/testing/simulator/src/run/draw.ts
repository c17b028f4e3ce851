import { rackAwareSelector } from '@gregor/config'
import { MIN_INSYNC_REPLICAS_DEFAULT, type WorkloadShape } from '../types.ts'
import type { NetworkProfile } from '../world/network.ts'
import { SeededRandom } from '../world/random.ts'
import { type DiskProfile, mainDir, spareDir } from '../world/sim-disk.ts'
import { type ClockError, perfectClock } from '../world/sim-process.ts'
import { transactionTopics } from '../workloads/transactions/transactions-workload.ts'
import { type FaultRates, drawFaults, withFault } from '../faults/rates.ts'
import { drawRestores } from '../faults/restore-backup.ts'
import { hasAbsences, withAbsences } from './draw-absences.ts'
import { withObservers } from './draw-observers.ts'
import { hasQueues, withQueues } from './draw-queues.ts'
import { withScaling } from './draw-scaling.ts'
import { hasSites, hasSteadyLoad, withDistances, withSites, withSteadyLoad } from './draw-sites.ts'
import { hasStreams, withStreams } from './draw-streams.ts'
import { hasTier, withTier } from './draw-tier.ts'
import type { Draw } from './drawn.ts'

export interface DrawOptions {
  /** Use share groups regardless of the seed. */
  readonly queues?: boolean
  /** If true, the run has a streams group regardless of the seed. */
  readonly streams?: boolean
  /** If true, the run uses tiered storage regardless of the seed. */
  readonly tier?: boolean
  /** If true, the nodes are in three sites regardless of the seed. */
  readonly sites?: boolean
  /** If true, the run has long absences and removed files regardless of the seed, unless it has sites or a bucket. */
  readonly absences?: boolean
  /** If true, the seed describes a run of two clusters with a link between them. */
  readonly links?: boolean
}

/** Most seeds enable only a few kinds of faults, so that each fault hits an otherwise healthy cluster. */
export function drawRun(
  seed: number,
  { queues = false, streams = false, tier = false, sites = false, absences = false }: DrawOptions = {}
): Draw {
  const random = new SeededRandom(seed ^ 0x510e)
  const faulty = drawFaultyRun(seed)
  const queued = queues || (hasQueues(seed) && !streams)
  const basic = streams || (!queued && hasStreams(faulty, seed)) ? withStreams(faulty, seed) : faulty
  if (sites || (hasSites(seed) && !queues && !tier)) {
    const loaded = queues ? withQueues(basic, seed) : basic
    return withObservers(withSites(tier ? withTier(loaded, seed) : loaded, seed), seed)
  }
  const placed = hasSteadyLoad(seed) ? withSteadyLoad(basic, seed) : withDistances(basic, seed)
  const local = queued ? withQueues(placed, seed) : placed
  const draw = withObservers(tier || hasTier(seed) ? withTier(local, seed) : local, seed)
  if (random.chance(0.02)) return withOnlySlowProcesses(draw, random)
  const faults = random.chance(0.1) ? withFault(draw.faults, 'slow', random) : draw.faults
  const hasBucket = tier || hasTier(seed)
  const restored = { ...draw, faults, restores: drawRestores(seed, hasBucket) }
  const isAbsent = !hasBucket && (absences || (hasAbsences(seed) && draw.streams === undefined))
  return withScaling(isAbsent ? withAbsences(restored, seed) : restored, seed)
}

/** Replaces a run's faults with occasional process slowdowns that last long enough for other nodes to notice. */
function withOnlySlowProcesses(draw: Draw, random: SeededRandom): Draw {
  const network = { ...draw.network, raftLoss: 0, raftDuplication: 0, raftReordering: 0 }
  const faults = new Map([['slow', random.between(20, 60)]] as const)
  // With shorter timeouts, the controller would legitimately fence the slow brokers.
  const properties = [...draw.properties, 'broker.session.timeout.ms=9000', 'broker.heartbeat.interval.ms=300']
  return { ...draw, calm: true, network, faults, properties, safetyMs: 8_000, moves: undefined }
}

function drawFaultyRun(seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x5eed)
  // Use a separate random generator, so that runs with one log directory are unaffected.
  const dirsRandom = new SeededRandom(seed ^ 0xd125)
  const twoDirs = dirsRandom.chance(0.25)
  const groups = drawGroups(seed)
  const withDirFailures = (faults: FaultRates): FaultRates =>
    !twoDirs || dirsRandom.chance(0.2) ? faults : withFault(faults, 'logDirFails', dirsRandom)
  const intervalMs = drawMovesInterval(seed)
  const nodeCount = drawNodeCount(random, intervalMs !== undefined)
  const draw = {
    logDirs: twoDirs ? [mainDir, spareDir] : [mainDir],
    nodeCount,
    calm: false,
    shape: drawShape(random, nodeCount),
    transactions: drawTransactions(seed),
    groups,
    queues: undefined,
    topicConfigs: {},
    network: drawNetwork(random),
    disk: drawDisk(random),
    faults: withRemovedLogs(withHostFaults(withDirFailures(drawFaults(random)), seed), seed),
    warmUpMs: 0,
    safetyMs: random.between(1_000, 4_500),
    properties: [
      ...drawProperties(random, nodeCount),
      ...drawTransactionProperties(seed),
      ...groupProperties(groups),
      ...drawSelector(seed)
    ],
    clockErrors: Array.from({ length: nodeCount }, () => drawClockError(random))
  }
  if (intervalMs === undefined) return { ...draw, moves: undefined }
  const disksAtRisk = draw.faults.has('wipe') || draw.faults.has('bitFlip')
  const faults = withFault(draw.faults, 'strikeMove', new SeededRandom(seed ^ 0x30f6))
  return { ...draw, faults, moves: { intervalMs, disksAtRisk } }
}

/** In some runs, nodes swap addresses or run out of file descriptors. */
function withHostFaults(faults: FaultRates, seed: number): FaultRates {
  const [swaps, shortages] = [new SeededRandom(seed ^ 0xadd2), new SeededRandom(seed ^ 0xf11e)]
  const withSwaps = swaps.chance(0.15) ? withFault(faults, 'swapAddresses', swaps) : faults
  return shortages.chance(0.7) ? withSwaps : withFault(withSwaps, 'noDescriptors', shortages)
}

/** In half of the runs that damage logs, the same node also loses entire logs. */
function withRemovedLogs(faults: FaultRates, seed: number): FaultRates {
  const random = new SeededRandom(seed ^ 0x4e30)
  return faults.has('bitFlip') && random.chance(0.5) ? withFault(faults, 'removeLogs', random) : faults
}

/** In most runs, the node count equals the replication factor. Runs with reassignments usually have more nodes. */
function drawNodeCount(random: SeededRandom, moves: boolean): number {
  const drawn = random.chance(0.8) ? 3 : random.chance(0.4) ? 4 : 5
  return moves && drawn === 3 && random.chance(0.8) ? 4 : drawn
}

/** Uses a separate random generator, so that runs without reassignments are unaffected. */
function drawMovesInterval(seed: number): number | undefined {
  const random = new SeededRandom(seed ^ 0x30f5)
  return random.chance(0.12) ? random.pick([50, 150, 500]) : undefined
}

function drawShape(random: SeededRandom, nodeCount: number): WorkloadShape {
  const topicCount = random.chance(0.7) ? 1 : 2
  const topics = Array.from({ length: topicCount }, (_, index) => {
    const replicationFactor = random.chance(0.8) ? 3 : 1 + random.int(nodeCount)
    const minInsyncReplicas = Math.min(replicationFactor, random.chance(0.7) ? 2 : 1 + random.int(replicationFactor))
    return { name: `topic-${index}`, partitions: 1 + random.int(3), replicationFactor, minInsyncReplicas }
  })
  return { topics }
}

/** Uses a separate random generator, so that the other parameters of a run are unaffected. */
function drawTransactions(seed: number): WorkloadShape | undefined {
  const random = new SeededRandom(seed ^ 0x7a25)
  if (random.chance(0.5)) return undefined
  const topic = (name: string, partitions: number): WorkloadShape['topics'][number] => {
    return { name, partitions, replicationFactor: 3, minInsyncReplicas: 2 }
  }
  return {
    topics: [topic(transactionTopics.input, 1 + random.int(3)), topic(transactionTopics.output, 1 + random.int(2))]
  }
}

/** Most runs use one group protocol. Some use both. */
function drawGroups(seed: number): Draw['groups'] {
  const random = new SeededRandom(seed ^ 0x6209)
  const classic = random.chance(0.6)
  const sessionTimeoutMs = Math.floor(random.between(1_500, 4_500))
  return { classic, consumer: !classic || random.chance(0.15) ? { sessionTimeoutMs } : undefined }
}

function groupProperties({ consumer }: Draw['groups']): string[] {
  if (consumer === undefined) return []
  return [
    'group.consumer.min.session.timeout.ms=1000',
    `group.consumer.session.timeout.ms=${consumer.sessionTimeoutMs}`,
    'group.consumer.min.heartbeat.interval.ms=100',
    'group.consumer.heartbeat.interval.ms=300'
  ]
}

/** In some runs, consumers fetch from followers. */
function drawSelector(seed: number): string[] {
  const random = new SeededRandom(seed ^ 0x392)
  return random.chance(0.4) ? [`replica.selector.class=${rackAwareSelector}`] : []
}

function drawTransactionProperties(seed: number): string[] {
  const random = new SeededRandom(seed ^ 0x7a26)
  return [
    `transaction.state.log.num.partitions=${1 + random.int(2)}`,
    'transaction.state.log.replication.factor=3',
    `transaction.state.log.segment.bytes=${random.pick([2_048, 4_096, 1 << 20])!}`,
    `transaction.abort.timed.out.transaction.cleanup.interval.ms=${random.pick([200, 1_000])!}`
  ]
}

export function drawNetwork(random: SeededRandom): NetworkProfile {
  const trouble = (most: number): number => (random.chance(0.35) ? random.between(0, most) : 0)
  return {
    delayMs: {
      least: random.between(0.05, 1),
      most: random.chance(0.3) ? random.between(5, 100) : random.between(1, 5)
    },
    raftLoss: trouble(0.3),
    raftDuplication: trouble(0.3),
    raftReordering: trouble(0.5),
    windowBytes: random.chance(0.2) ? 512 << random.int(6) : 8 << 20
  }
}

export function drawDisk(random: SeededRandom): DiskProfile {
  return {
    syncMs: {
      least: random.between(0.1, 2),
      most: random.chance(0.3) ? random.between(5, 200) : random.between(2, 10)
    },
    writeMs: { least: 0, most: random.chance(0.3) ? random.between(0.5, 10) : 0 }
  }
}

function drawProperties(random: SeededRandom, nodeCount: number): string[] {
  const replicas = Math.min(nodeCount, 3)
  const pick = (values: readonly number[]): number => random.pick(values)!
  return [
    `broker.session.timeout.ms=${pick([2_000, 3_000, 9_000])}`,
    `broker.heartbeat.interval.ms=${pick([300, 700])}`,
    `replica.lag.time.max.ms=${pick([2_000, 5_000, 15_000])}`,
    `controller.quorum.election.timeout.ms=${pick([800, 1_000])}`,
    `metadata.log.max.record.bytes.between.snapshots=${pick([400, 2_000, 20_000_000])}`,
    `offsets.topic.num.partitions=${1 + random.int(2)}`,
    `offsets.topic.replication.factor=${replicas}`,
    `offsets.topic.segment.bytes=${pick([2_048, 4_096, 1 << 20])}`,
    `min.insync.replicas=${MIN_INSYNC_REPLICAS_DEFAULT}`,
    // Broker clocks can jump by years in the simulation.
    'log.message.timestamp.before.max.ms=9007199254740991',
    'log.message.timestamp.after.max.ms=9007199254740991',
    'group.initial.rebalance.delay.ms=0',
    'group.min.session.timeout.ms=500',
    `replica.high.watermark.checkpoint.interval.ms=${pick([500, 5_000])}`,
    `log.flush.offset.checkpoint.interval.ms=${pick([1_000, 60_000])}`,
    `log.retention.check.interval.ms=${pick([700, 5_000])}`,
    'controlled.shutdown.enable=true',
    `log.segment.bytes=${pick([2_048, 1 << 30])}`,
    `log.journal.partitions.min=${pick([0, 1, 2, 16])}`,
    `log.journal.file.bytes=${pick([1_024, 8_192, 1 << 18])}`
  ]
}

function drawClockError(random: SeededRandom): ClockError {
  if (random.chance(0.6)) return perfectClock()
  return { rate: random.between(0.95, 1.05), wallOffsetMs: random.between(-600_000, 600_000) }
}
