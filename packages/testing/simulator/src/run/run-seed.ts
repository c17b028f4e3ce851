import { silentLogger } from '@gregor/base'
import { drainMicrotasks, inCallback } from '../io/microtasks.ts'
import { allCheckers } from '../checkers/all-checkers.ts'
import { createWorkloads, wholeShape } from '../workloads/all-workloads.ts'
import { sumCounts } from '../workloads/sum-counts.ts'
import { TopicsWorkload } from '../workloads/topics.ts'
import { FaultInjector } from '../faults/fault-injector.ts'
import { restoreBackup } from '../faults/restore-backup.ts'
import { Violation, type Workload } from '../types.ts'
import type { BucketStep } from '../world/sim-bucket.ts'
import { SimCluster } from '../world/sim-cluster.ts'
import { Trace } from '../world/trace.ts'
import { drawRun } from './draw.ts'
import type { Draw } from './drawn.ts'
import { runWhileProgressing } from './progress.ts'
import { reportOf, type RunOptions, type RunReport } from './report.ts'

/** How long each phase may take, in simulated time. */
const limitsMs = {
  boot: 60_000,
  topics: 30_000,
  heal: 90_000,
  idle: 30_000,
  // Starts again if a workload has made progress meanwhile. With a distant coordinator, a queue that is ordered by key
  // completes only a few messages a second.
  check: 300_000
}

/** The scrubber starts ten seconds after startup. It finishes quickly, because the logs in a run are small. */
const SCRUB_MS = 15_000

/** How long clients keep starting new work while the cluster recovers from the faults. */
const WORK_MS = 2_000

/** Runs one seed from startup to the final checks. Never rejects, because failures are returned in the report. */
export async function runSeed(seed: number, options: RunOptions = {}): Promise<RunReport> {
  if (options.links === true) return (await import('../links/run-link-seed.ts')).runLinkSeed(seed, options)
  const draw = drawRun(seed, options)
  const trace = new Trace(options.onTrace)
  const cluster = new SimCluster({
    seed,
    nodeCount: draw.nodeCount + (draw.addedAfterMs === undefined ? 0 : 1),
    voterCount: draw.sites === undefined ? (draw.voterCount ?? draw.nodeCount) : new Set(draw.sites.ofNodes).size,
    sites: draw.sites,
    network: draw.network,
    disk: draw.disk,
    clockError: (id) => draw.clockErrors[id - 1]!,
    properties: draw.properties,
    logDirs: draw.logDirs,
    toleratesLoss: draw.shape.topics.every(({ minInsyncReplicas }) => minInsyncReplicas > 1),
    logger: options.logger ?? (() => silentLogger),
    trace,
    drain: drainMicrotasks,
    inCallback
  })
  const run = new Run(cluster, draw)
  try {
    await run.live()
  } catch (error) {
    cluster.watch.fail(error)
  }
  return reportOf(cluster, { faults: run.injector.struck, counts: run.counts() })
}

class Run {
  readonly injector: FaultInjector
  readonly #cluster: SimCluster
  readonly #draw: Draw
  #workloads: readonly Workload[] = []
  readonly #bucketCalls = new Map<string, number>()

  constructor(cluster: SimCluster, draw: Draw) {
    this.#cluster = cluster
    this.#draw = draw
    this.injector = new FaultInjector(cluster, draw.faults)
    cluster.bucket.onStep = (step, nodeId) => this.#noteStep(step, nodeId)
  }

  counts(): ReadonlyMap<string, number> {
    const counts = [Object.fromEntries(this.#bucketCalls), ...this.#workloads.map((workload) => workload.counts())]
    return new Map(Object.entries(sumCounts(counts)))
  }

  async live(): Promise<void> {
    const cluster = this.#cluster
    cluster.watch.watch(allCheckers(cluster))
    for (const { nodes, oneWayMs } of this.#draw.distances ?? []) cluster.network.setDistance(...nodes, oneWayMs)
    const first = cluster.nodes.slice(0, this.#draw.nodeCount)
    for (const node of first) node.boot()
    await this.#until(
      limitsMs.boot,
      () => first.every(({ running }) => running?.readiness.ready === true),
      () => `the cluster did not start: ${this.#state()}`
    )

    const topics = new TopicsWorkload(cluster.clientWorld('admin'), wholeShape(this.#draw))
    topics.start()
    await this.#until(
      limitsMs.topics,
      () => topics.idle,
      () => 'the topics were not created'
    )

    const workloads = createWorkloads((name) => cluster.clientWorld(name), this.#draw, {
      clockRangeOf: (nodeId) => cluster.node(nodeId).clockRange,
      onStep: (step, nodeId) => this.injector.steps.taken(step, nodeId),
      onRevoke: (nodeId) => this.injector.steps.taken('revoke', nodeId)
    })
    this.#workloads = [topics, ...workloads]
    for (const workload of workloads) {
      if (workload.prepare !== undefined)
        await this.#await(() => workload.prepare!(), `preparation of ${workload.name}`)
    }
    for (const workload of workloads) workload.start()
    if (this.#draw.warmUpMs > 0) await cluster.run(this.#draw.warmUpMs)
    const { restores = 0 } = this.#draw
    if (restores > 0) await restoreBackup(cluster, restores)
    cluster.note('trouble begins')
    cluster.onlySlow = this.#draw.calm
    this.injector.start()
    const { addedAfterMs } = this.#draw
    if (addedAfterMs !== undefined) cluster.clock.after(addedAfterMs, () => cluster.nodes.at(-1)!.boot())
    await cluster.run(this.#draw.safetyMs)
    if (cluster.watch.failure !== undefined) return

    cluster.note('healing')
    this.injector.heal()
    // If a clock stayed a year behind, no scheduled message would ever become due.
    if (this.#draw.queues !== undefined) for (const node of cluster.nodes) node.setClock(0)
    await cluster.run(WORK_MS, () => this.#cluster.isSettled())
    await cluster.run(300)
    await this.#healUnderLoad()
    const busy = (): string =>
      this.#workloads
        .filter(({ idle }) => !idle)
        .map(({ name }) => name)
        .join()
    await this.#until(
      limitsMs.idle,
      () => this.#workloads.every(({ idle }) => idle),
      () => `clients get no responses: ${busy()}`
    )
    await this.#untilSettled('again')

    // Only the scrubber finds a flipped bit in data that nobody reads, so wait for a full pass.
    if (cluster.nodes.some(({ damaged }) => damaged)) {
      await cluster.run(SCRUB_MS)
      await this.#untilSettled('after the scrub')
    }

    cluster.note('checks')
    await this.#await(() => Promise.all(this.#workloads.map((workload) => workload.check())), 'check of workloads')
    await this.#await(() => cluster.watch.atEnd(), 'check of checkers')
  }

  /** L3: every replica rejoins the ISR under load. L1: no replica is still out of sync after the load ends. */
  async #healUnderLoad(): Promise<void> {
    const cluster = this.#cluster
    const writing = this.#workloads.filter((workload) => workload.stopAllButProducers !== undefined)
    for (const workload of this.#workloads) {
      if (writing.includes(workload)) workload.stopAllButProducers!()
      else workload.stop()
    }
    const isHealed = await cluster.run(limitsMs.heal, () => cluster.isSettled())
    for (const workload of writing) workload.stop()
    if (isHealed || cluster.watch.failure !== undefined) return
    const message = `did not recover within ${limitsMs.heal / 1_000} s: ${this.#state()}`
    const healsIdle = await cluster.run(limitsMs.idle, () => cluster.isSettled())
    cluster.watch.fail(
      healsIdle ? new Violation('L3', `while producers were writing, ${message}`) : new Violation('L1', message)
    )
  }

  #noteStep(step: BucketStep, nodeId: number): void {
    const name = `bucket ${step}`
    if (step.endsWith('done')) this.#bucketCalls.set(name, (this.#bucketCalls.get(name) ?? 0) + 1)
    this.injector.steps.taken(step, nodeId)
  }

  /** Advances simulated time while the task waits for responses. */
  async #await(task: () => Promise<unknown>, name: string): Promise<void> {
    if (this.#cluster.watch.failure !== undefined) return
    let over = false
    task().then(
      () => (over = true),
      (error: unknown) => this.#cluster.watch.fail(error)
    )
    const progress = (): number => this.#workloads.reduce((sum, workload) => sum + (workload.progress ?? 0), 0)
    if (await runWhileProgressing(() => this.#cluster.run(limitsMs.check, () => over), progress)) return
    const message = `the ${name} did not finish, and made no progress for ${limitsMs.check / 1_000} s`
    this.#cluster.watch.fail(new Violation('L1', message))
  }

  #untilSettled(when: string): Promise<void> {
    const message = (): string => `did not recover ${when}: ${this.#state()}`
    return this.#until(limitsMs.heal, () => this.#cluster.isSettled(), message)
  }

  async #until(limitMs: number, done: () => boolean, message: () => string): Promise<void> {
    const cluster = this.#cluster
    if (cluster.watch.failure !== undefined) return
    const reached = await cluster.run(limitMs, done)
    if (!reached) cluster.watch.fail(new Violation('L1', `${message()} within ${limitMs / 1_000} s`))
  }

  #state(): string {
    const nodes = this.#cluster.nodes.map(({ id, up, running }) => {
      if (running === undefined) return `node ${id} ${up ? 'starting' : 'down'}`
      const { role, term, leaderId, commitIndex, appliedIndex } = running.controller.quorumStatus!
      return `node ${id} ${running.readiness.detail}, ${role} of ${leaderId} in term ${term}, ${appliedIndex}/${commitIndex}${running.controller.isActive ? ' active' : ''}`
    })
    const image = this.#cluster.active?.controller.image
    const partitions = [...(image?.topics.values() ?? [])].flatMap((topic) =>
      topic.partitions.map(({ partition, replicas, isr, elr, leader, leaderEpoch }) => {
        const moving = image?.reassignment(topic.id, partition)
        const way = moving === undefined ? '' : ` moving from [${moving.original.join()}] to [${moving.target.join()}]`
        return `${topic.name}-${partition}: replicas [${replicas.join()}]${way}, ISR [${isr.join()}], ELR [${elr.join()}], leader ${leader} in epoch ${leaderEpoch}`
      })
    )
    return [...nodes, ...partitions].join('; ')
  }
}
