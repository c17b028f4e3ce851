import { BrokerId, groupBy } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import type { SimTimeOptions } from '../world/sim-time.ts'
import { ControlPlane } from './control-plane.ts'
import { Meter, type NodeUsage } from './meter.ts'

export interface ScaleOptions extends Pick<SimTimeOptions, 'drain' | 'inCallback'> {
  readonly brokers: number
  readonly partitions: number
  /** The level of `gregor.version`. */
  readonly level: number
  /** The CPU time that this thread has used. */
  readonly cpuMs: () => number
  /** Called between phases, so that the garbage of one phase is not collected during the next. */
  readonly collectGarbage: () => void
}

type Figures = Record<string, number>

const PARTITIONS_PER_TOPIC = 100
const TOPICS_PER_REQUEST = 50
const IDLE_SECONDS = 10
/** About twice the size of a partition's metadata record, so that creating the topics does not trigger a snapshot. */
const SNAPSHOT_INTERVAL_BYTES_PER_PARTITION = 100
/** The number of equal-sized metadata changes needed to fill the snapshot interval. */
const CHANGES_PER_INTERVAL = 320

/**
 * Measures the control plane in these phases: idle, taking snapshots, adding a broker, losing a broker, and losing a
 * controller.
 */
export async function measureScale(options: ScaleOptions): Promise<Figures> {
  const { brokers, partitions, level, collectGarbage } = options
  const meter = new Meter(options.cpuMs)
  const intervalBytes = partitions * SNAPSHOT_INTERVAL_BYTES_PER_PARTITION
  const cluster = new ControlPlane({
    ...options,
    settings: { 'metadata.log.max.record.bytes.between.snapshots': String(intervalBytes) },
    onEvent: (event) => meter.beforeEvent(event),
    afterEvent: (event) => meter.afterEvent(event)
  })
  const phase = async (work: () => Promise<void>): Promise<Phase> => {
    await cluster.pass(2_000)
    collectGarbage()
    meter.take()
    const startMs = cluster.time.nowMs
    await work()
    return new Phase(meter.take(), cluster.time.nowMs - startMs)
  }
  await cluster.start(Array.from({ length: brokers }, (_, index) => index + 1))
  await setLevel(cluster, level)
  await createTopics(cluster, partitions)
  const controller = cluster.activeId
  const idle = await phase(() => cluster.pass(IDLE_SECONDS * 1_000))
  const snapshot = await phase(() => triggerSnapshots(cluster, intervalBytes))
  const snapshotIndexes = [...cluster.disks.values()].map(({ content }) => content.snapshot!.index)
  const join = await phase(() => cluster.start([brokers + 1]))
  const fence = await phase(() => killAndAwaitFencing(cluster, brokers))
  const failover = await phase(() => killAndAwaitFencing(cluster, controller))
  return {
    brokers,
    partitions,
    idleControllerMessages: idle.of(controller).messagesSent / IDLE_SECONDS,
    idleBusiestMessages: idle.most('messagesSent') / IDLE_SECONDS,
    idleMessages: idle.total('messagesSent') / IDLE_SECONDS,
    snapshotTurnMs: snapshot.median('longestTurnMs'),
    snapshotsTogether: Math.max(
      ...[...groupBy(snapshotIndexes, (index) => index).values()].map(({ length }) => length)
    ),
    installTurnMs: join.of(brokers + 1).longestTurnMs,
    fenceControllerKb: fence.of(controller).bytesSent / 1_000,
    fenceKb: fence.total('bytesSent') / 1_000,
    fenceMessages: fence.total('messagesSent'),
    fenceTurnMs: fence.of(controller).longestTurnMs,
    fenceMs: fence.simulatedMs,
    failoverKb: failover.total('bytesSent') / 1_000,
    failoverTurnMs: failover.of(cluster.activeId).longestTurnMs,
    failoverMs: failover.simulatedMs
  }
}

class Phase {
  readonly #usage: ReadonlyMap<number, NodeUsage>
  readonly simulatedMs: number

  constructor(usage: ReadonlyMap<number, NodeUsage>, simulatedMs: number) {
    this.#usage = usage
    this.simulatedMs = simulatedMs
  }

  of(node: number): NodeUsage {
    return this.#usage.get(node)!
  }

  total(key: keyof NodeUsage): number {
    return this.#sorted(key).reduce((sum, value) => sum + value, 0)
  }

  most(key: keyof NodeUsage): number {
    return this.#sorted(key).at(-1)!
  }

  median(key: keyof NodeUsage): number {
    return this.#sorted(key)[this.#usage.size >> 1]!
  }

  #sorted(key: keyof NodeUsage): number[] {
    return Array.from(this.#usage.values(), (usage) => usage[key]).sort((left, right) => left - right)
  }
}

export async function setLevel(cluster: ControlPlane, level: number, upgradeType = 1): Promise<void> {
  const featureUpdates = [{ feature: 'gregor.version', maxVersionLevel: level, upgradeType }]
  check([await cluster.request(UpdateFeaturesApi, { timeoutMs: 10_000, featureUpdates })])
}

export async function createTopics(cluster: ControlPlane, partitions: number): Promise<void> {
  const all = Array.from({ length: Math.ceil(partitions / PARTITIONS_PER_TOPIC) }, (_, index) => {
    const numPartitions = Math.min(PARTITIONS_PER_TOPIC, partitions - index * PARTITIONS_PER_TOPIC)
    return { name: `topic-${index}`, numPartitions, replicationFactor: 3, assignments: [], configs: [] }
  })
  while (all.length > 0) {
    const topics = all.splice(0, TOPICS_PER_REQUEST)
    check((await cluster.request(CreateTopicsApi, { topics, timeoutMs: 60_000 })).topics)
  }
}

/** Changes one config repeatedly, until every node has stored a snapshot. */
export async function triggerSnapshots(cluster: ControlPlane, intervalBytes: number): Promise<void> {
  const lacksSnapshot = (): boolean => [...cluster.disks.values()].some(({ content }) => !content.snapshot?.data.length)
  for (let round = 0; lacksSnapshot(); round++) {
    const value = String(round).padEnd(intervalBytes / CHANGES_PER_INTERVAL, 'x')
    const configs = [{ name: 'metrics', configOperation: 0, value }]
    const resources = [{ resourceType: ConfigResourceType.clientMetrics, resourceName: 'filler', configs }]
    check((await cluster.request(IncrementalAlterConfigsApi, { resources, validateOnly: false })).responses)
    await cluster.pass(5)
  }
}

/** Kills a node, and waits until every other node knows that the broker on that node is fenced. */
export function killAndAwaitFencing(cluster: ControlPlane, id: number): Promise<void> {
  cluster.kill(id)
  return cluster.untilAll(({ image }) => image.brokers.get(BrokerId(id))!.fenced)
}

function check(results: readonly { readonly errorCode: number; readonly errorMessage: string | null }[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== 0)
  if (failed !== undefined) throw new Error(failed.errorMessage ?? `error code ${failed.errorCode}`)
}
