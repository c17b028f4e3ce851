import type { LinkIncident } from '@gregor/metadata'
import { prepareZstd } from '@gregor/protocol'
import { allCheckers } from '../checkers/all-checkers.ts'
import { reportOf, type RunOptions, type RunReport } from '../run/report.ts'
import { Violation } from '../types.ts'
import { checkAtEnd, checkPromotionPoints } from './checks/compare-clusters.ts'
import { MirrorSteps } from './checks/mirror-steps.ts'
import { checkReversedGroups } from './checks/reversed-groups.ts'
import { type Clients, startClients } from './clients/all-clients.ts'
import type { Scene } from './clients/client-loop.ts'
import { newProducerId } from './clients/producers.ts'
import { testAtStandby } from './clients/standby-test.ts'
import { drawLinkRun, type SwitchKind } from './draw-link-run.ts'
import { Ledger } from './ledger.ts'
import { LinkFaults } from './link-faults.ts'
import { Operator } from './operator.ts'
import { electUncleanly, fillRecreated, recreateTopic } from './source-events.ts'
import { createTopics, type TopicName } from './topics.ts'
import { imageOf, TwoClusters } from './two-clusters.ts'

/** How long a step may take once the faults have ended. */
const STEP_MS = 60_000

/** Runs two clusters with a link between them. Never rejects, because failures are returned in the report. */
export async function runLinkSeed(seed: number, options: RunOptions): Promise<RunReport> {
  // The link loads this module on first use, which takes real time.
  await prepareZstd()
  const world = new TwoClusters(seed, drawLinkRun(seed), options)
  const [first, second] = world.clusters
  const run = new LinkRun({ world, ledger: new Ledger() })
  let isOver = false
  world.spawn(run.play().then(() => (isOver = true)))
  await first
    .run(Infinity, () => isOver || second.watch.failure !== undefined)
    .catch((error: unknown) => first.watch.fail(error))
  if (second.watch.failure !== undefined) first.watch.fail(second.watch.failure)
  return reportOf(first, { faults: run.faults.struck, counts: world.counts })
}

class LinkRun {
  readonly faults: LinkFaults
  readonly #scene: Scene
  readonly #operator: Operator

  constructor(scene: Scene) {
    const { world } = (this.#scene = scene)
    this.#operator = new Operator(scene)
    this.faults = new LinkFaults(world, () => this.#operator.standby)
    for (const cluster of world.clusters) {
      const steps = new MirrorSteps((step) => {
        world.note(`cluster of node ${cluster.nodes[0]!.id}: ${typeof step === 'string' ? step : step.message}`)
        if (typeof step === 'string') this.#operator.entered(step)
        else this.#noteIncident(step)
        if (step === 'closing' && world.draw.switches[scene.ledger.term] === 'failover')
          this.faults.duringFailover(cluster)
        this.faults.afterStep(cluster)
      })
      cluster.watch.watch([...allCheckers(cluster), steps])
    }
  }

  async play(): Promise<void> {
    const scene = this.#scene
    const { world } = scene
    const { clusters, draw } = world
    const has = (topic: TopicName): boolean => draw.topics.some(({ name }) => name === topic)
    await this.#calmly('the start', async () => {
      for (const node of clusters.flatMap(({ nodes }) => nodes)) node.boot()
      await world.until(() => clusters.every(({ allServe }) => allServe))
      await world.persist(clusters[0], (client) => createTopics(client, draw.topics))
      if (has('recreated')) await fillRecreated(scene, 4)
    })
    const ambiguousId = draw.hasAmbiguousId ? await world.persist(clusters[1], newProducerId) : undefined
    const clients = startClients(scene, ambiguousId)
    await world.sleep(draw.warmUpMs)
    await this.#step('create', async () => {
      await this.#operator.create()
      await world.until(() => draw.topics.every(({ name }) => imageOf(clusters[1])?.topicByName(name) !== undefined))
    })
    world.spawn(this.#watchStatus())
    if (draw.forwardsWrites) for (const client of clients.forwardable) client.term = 1
    if (has('unclean')) await this.#step('the unclean election', () => electUncleanly(scene))
    if (has('recreated')) await this.#step('the re-creation', () => recreateTopic(scene))
    await this.#copy()
    for (const kind of draw.switches) await this.#switch(kind, clients)
    await this.#calmly('the recovery', () => this.#finishWork(clients))
    await this.#calmly('the comparison', () => checkAtEnd(scene, this.#operator))
    await this.#calmly('the last checks', () => Promise.all(clusters.map(({ watch }) => watch.atEnd())))
  }

  #noteIncident({ code, topic, message }: LinkIncident): void {
    const { world, ledger } = this.#scene
    world.count(`incident ${code}`)
    // A failover that another manager has finished names only the partitions.
    if (code === 'transactions-torn')
      for (const [name] of message.matchAll(/\w+-\d+/g)) ledger.unproven.push({ name, offset: 0, term: ledger.term })
    if (topic === 'compacted' && (code === 'copied-again' || code === 'records-diverged'))
      ledger.emptiedTerms.add(ledger.term)
  }

  async #switch(kind: SwitchKind, clients: Clients): Promise<void> {
    const { world } = this.#scene
    const operator = this.#operator
    // The first link may forward writes, and then takes every commit at the standby for that of a group that has moved.
    const isMigration = world.draw.forwardsWrites && this.#scene.ledger.term === 0
    const isTested = kind === 'promote' && world.random.chance(0.4) && !isMigration
    // Without faults, because a commit that the network delays beyond the promotion would be a real one.
    if (isTested) await this.#calmly('the test at the standby', () => testAtStandby(this.#scene, operator.standby))
    await this.#step(kind, async () => {
      if (kind === 'promote') return operator.promote(clients, isTested)
      if (world.random.chance(0.8)) this.faults.disaster(operator.primary)
      await world.sleep(world.random.between(0, 2_000))
      return operator.failOver()
    })
    await this.#step('the move of the clients', () => operator.move(clients.all))
    await this.#step('the check of the promotion points', () => checkPromotionPoints(this.#scene, operator))
    await world.sleep(world.random.skewed(0, 3_000))
    await this.#step('reverse', () => operator.reverseLink())
    await this.#step('the check of the groups', () => checkReversedGroups(this.#scene, operator.standby))
    await this.#copy()
  }

  async #copy(): Promise<void> {
    const { world } = this.#scene
    this.faults.start()
    await world.sleep(world.random.between(100, 4_000))
  }

  async #watchStatus(): Promise<void> {
    const { world } = this.#scene
    for (; ; await world.sleep(world.random.between(200, 1_500))) await this.#operator.status()
  }

  /** Waits until every client has completed another unit of work, and the groups have processed all records. */
  async #finishWork({ all, consumers }: Clients): Promise<void> {
    const { world } = this.#scene
    const healedMs = world.nowMs
    await world.until(() => all.every(({ succeededMs }) => succeededMs > healedMs))
    await this.#operator.pause(all.filter((client) => !consumers.includes(client)))
    await world.until(() => world.clusters.every((cluster) => cluster.isSettled()))
    const idleMs = world.nowMs
    await world.until(() => consumers.every(({ caughtUpMs }) => caughtUpMs > idleMs))
    await this.#operator.pause(consumers)
  }

  /**
   * Runs a step while faults are injected. If the step does not finish in time, the faults are suspended until the next
   * step.
   */
  async #step(name: string, task: () => Promise<unknown>): Promise<void> {
    const { world } = this.#scene
    world.note(`operator: ${name} begins`)
    this.faults.start()
    const running = task()
    if (!(await this.#within(world.random.between(4_000, 12_000), running))) await this.#calmly(name, () => running)
  }

  async #calmly(name: string, task: () => Promise<unknown>): Promise<void> {
    this.faults.heal()
    if (await this.#within(STEP_MS, task())) return
    const refusal = this.#operator.lastRefusal && `; the last refusal was ${this.#operator.lastRefusal}`
    throw new Violation('K7', `${name} did not finish within ${STEP_MS / 1_000} s without faults${refusal}`)
  }

  #within(limitMs: number, task: Promise<unknown>): Promise<boolean> {
    return Promise.race([task.then(() => true), this.#scene.world.sleep(limitMs).then(() => false)])
  }
}
