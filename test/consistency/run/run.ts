import { setTimeout as pause } from 'node:timers/promises'
import { type Workload, SeededRandom, createGroupsWorkload } from '@gregor/simulator'
import type { HealthWatch } from '../../support/brokers/health-watch.ts'
import { kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { until } from '../../support/until.ts'
import { checkHistory } from '../checker/check-history.ts'
import { type History, type Poll, emptyHistory } from '../checker/history.ts'
import type { Stage } from '../clients/actor.ts'
import {
  readCommittedOffsets,
  readCommittedOnDisks,
  readCommittedToTheEnd,
  readDisks,
  readToTheEnd
} from '../clients/final-read.ts'
import { LogLoad } from '../clients/log-load.ts'
import { socketWorld } from '../../support/socket-world.ts'
import { TransactionLoad } from '../clients/transaction-load.ts'
import { Observer } from '../faults/observer.ts'
import { drawFaults } from './draw-faults.ts'
import { keepEvidence, lastWarnings } from './evidence.ts'
import type { RunReport, Strike } from './report.ts'
import type { Fault, Site, Trial } from './site.ts'

const topic = 'consistency'
const partitions = 6
const transactionsTopic = 'consistency-transactions'
const transactionsPartitions = 3
const healMs = 120_000
const calmMs = 1000

/**
 * These settings produce many small segments, snapshots and journal files. They also enable the journal even when there
 * are few partitions. Group sessions expire quickly.
 */
export const smallSettings = {
  'log.journal.partitions.min': '2',
  'log.journal.file.bytes': String(256 * 1024),
  'log.segment.bytes': String(256 * 1024),
  'metadata.log.max.record.bytes.between.snapshots': String(16 * 1024),
  'group.min.session.timeout.ms': '500',
  'offsets.topic.num.partitions': '6',
  'transaction.state.log.num.partitions': '6',
  'leader.imbalance.check.interval.seconds': '5'
}

export interface RunOptions {
  readonly seed: number
  /** The duration of fault injection, excluding startup, shutdown and checking. */
  readonly minutes: number
  readonly print: (line: string) => void
  /** If set, each kind of fault is injected once, and the health engine is checked during and after each fault. The records are then not checked. */
  readonly health?: HealthWatch
}

/**
 * Runs clients while faults are injected. It then heals the cluster, checks the history and disposes of the test
 * environment.
 */
export async function runConsistency(site: Site, options: RunOptions): Promise<RunReport> {
  try {
    return await new Run(site, options).go()
  } finally {
    await site.dispose()
  }
}

/** The client workloads of a run. */
interface Workloads {
  readonly load: LogLoad
  readonly transactions: TransactionLoad
  readonly groups: Workload
}

class Run {
  readonly #options: RunOptions
  readonly #site: Site
  readonly #history: History = emptyHistory()
  readonly #stage: Stage
  readonly #transactionsStage: Stage
  readonly #observer: Observer
  readonly #faults: Iterable<Fault>
  readonly #faultRandom: SeededRandom
  readonly #strikes: Strike[] = []

  constructor(site: Site, options: RunOptions) {
    this.#options = options
    this.#site = site
    const random = new SeededRandom(options.seed)
    this.#faultRandom = random.fork()
    const complain = (message: string): void => {
      if (this.#history.complaints.includes(message)) return
      options.print(`complaint: ${message}`)
      this.#history.complaints.push(message)
    }
    const world = socketWorld({ layout: site.layout, random: random.fork(), complain })
    this.#stage = { world, history: this.#history, topic, partitions, complain }
    this.#transactionsStage = { ...this.#stage, topic: transactionsTopic, partitions: transactionsPartitions }
    this.#observer = new Observer(site, this.#stage, [topic, transactionsTopic])
    const faults = site.faults(this.#observer, complain)
    this.#faults = options.health === undefined ? drawFaults(faults, this.#faultRandom) : faults
  }

  async go(): Promise<RunReport> {
    const isWatched = this.#options.health !== undefined
    await this.#createTopics()
    const shape = { topics: [{ name: topic, partitions, replicationFactor: 3, minInsyncReplicas: 2 }] }
    const groups = createGroupsWorkload(() => this.#stage.world, shape)
    const load = new LogLoad(this.#stage)
    const transactions = new TransactionLoad(this.#transactionsStage)
    // These groups test rebalances. They read more slowly than the producers write, which the health engine would report.
    if (!isWatched) groups.start()
    await this.#guarded(async () => {
      await this.#trouble()
      if (!isWatched) await this.#comeToRest({ load, transactions, groups })
    })
    load.abandon()
    transactions.abandon()
    groups.stop()
    this.#observer.close()
    if (isWatched) await this.#site.stop()
    // No fault corrupts a file, and the automatic repair could hide that a broker wrote the wrong bytes.
    const damage = this.#site.output.find(({ line }) => line.includes('is damaged'))
    if (damage !== undefined) this.#stage.complain(`a broker found damage: ${damage.line}`)
    const report = {
      seed: this.#options.seed,
      minutes: this.#options.minutes,
      history: this.#history,
      strikes: this.#strikes,
      left: this.#site.left,
      groups: groups.counts(),
      anomalies: checkHistory(isWatched ? { ...emptyHistory(), complaints: this.#history.complaints } : this.#history)
    }
    if (report.anomalies.length > 0) {
      for (const line of lastWarnings(this.#site.output)) this.#options.print(line)
      this.#options.print(`history and logs are kept in ${await keepEvidence(report, this.#site.output)}`)
    }
    return report
  }

  /** Runs the task and reports any error as a violation, so that the partial history is still checked. */
  async #guarded(task: () => Promise<void>): Promise<void> {
    await task().catch((error: Error) => this.#stage.complain(error.message))
  }

  async #createTopics(): Promise<void> {
    const configEntries = [{ name: 'min.insync.replicas', value: '2' }]
    const topics = [this.#stage, this.#transactionsStage].map(({ topic: name, partitions: numPartitions }) => {
      return { topic: name, numPartitions, replicationFactor: 3, configEntries }
    })
    await withAdmin(kafkaClient(this.#site.bootstrap), (admin) => admin.createTopics({ topics }))
  }

  /**
   * Injects faults one at a time. Each fault is undone before the next one starts. Stops when the time is up or a
   * violation is found.
   */
  async #trouble(): Promise<void> {
    const started = performance.now()
    await this.#writesGoOn(healMs)
    await until('trouble may begin', () => this.#site.prepared())
    const { health } = this.#options
    await health?.untilSilent()
    await health?.expectSilentDuring(() => this.#writesGoOn(healMs))
    for (const fault of this.#faults) {
      if (performance.now() - started > this.#options.minutes * 60_000) return
      if (this.#history.complaints.length > 0 && health === undefined) return
      if (health === undefined) await pause(calmMs)
      await this.#strike(fault)
      await health?.untilSilent()
    }
  }

  async #strike(fault: Fault): Promise<void> {
    const { kind } = fault
    const { health } = this.#options
    const fromMs = performance.now()
    const trial: Trial = {
      random: this.#faultRandom,
      writesGoOn: (timeoutMs) => this.#writesGoOn(timeoutMs).catch(() => {}),
      isWatched: health !== undefined,
      // The fault must still be undone if the health engine fails to detect it.
      hold: (cause, durationMs = 0) =>
        health?.expectNamed(cause).catch((error: Error) => this.#stage.complain(`${kind}: ${error.message}`)) ??
        pause(durationMs)
    }
    await fault.strike(trial)
    const overMs = performance.now()
    await this.#healed(kind)
    const toMs = performance.now()
    this.#strikes.push({ kind, fromMs, toMs })
    const took = [overMs - fromMs, toMs - overMs].map((ms) => (ms / 1000).toFixed(1))
    this.#options.print(`${kind}: ${took[0]} s, healed ${took[1]} s later`)
  }

  async #healed(after: string): Promise<void> {
    let ailment: string | undefined
    await until(
      `the cluster is healed after "${after}"`,
      async () => {
        ailment = await this.#observer.ailment()
        return ailment === undefined
      },
      healMs
    ).catch((error: Error) => {
      throw new Error(`${error.message}: ${ailment}`, { cause: error })
    })
    await this.#writesGoOn(healMs)
  }

  /** Waits until a batch sent after this call has been acknowledged on every partition. */
  async #writesGoOn(timeoutMs: number): Promise<void> {
    const { sends } = this.#history
    const nowMs = performance.now()
    const first = sends.length
    await until(
      'every partition acknowledges writes',
      () => {
        const fresh = sends.slice(first).filter(({ ack, sentMs }) => ack !== undefined && sentMs > nowMs)
        return new Set(fresh.map(({ partition }) => partition)).size === partitions
      },
      timeoutMs
    )
  }

  /**
   * Waits until all records have been acknowledged and read, and lets the groups check their results. Then stops the
   * brokers and reads their disks.
   */
  async #comeToRest({ load, transactions, groups }: Workloads): Promise<void> {
    const healedMs = performance.now()
    const goOn = (): boolean => transactions.hasCommittedSince(healedMs)
    await until('every transactional id commits again', goOn, healMs)
    await within(
      'everything that was sent is acknowledged, and every transaction has ended',
      Promise.all([load.stopWriting(), transactions.stopWriting()])
    )
    groups.stop()
    await until('the groups are idle', () => groups.idle)
    await readToTheEnd(this.#stage, healMs)
    await readCommittedToTheEnd(this.#transactionsStage, healMs)
    const { finals, committedFinals } = this.#history
    const ends = endsOf(finals, ({ from, records }) => from + records.length)
    const committedEnds = endsOf(committedFinals, ({ next }) => next)
    const allRead = (): boolean => load.hasRead(ends) && transactions.hasRead(committedEnds)
    await until('all readers have read to the end', allRead, healMs)
    await Promise.all([load.stopReading(), transactions.stopReading()])
    await readCommittedOffsets(this.#stage, load.groups, healMs)
    await groups.check().catch((error: Error) => this.#stage.complain(error.message))
    const dataFolder = await this.#site.stop()
    await readDisks(this.#stage, dataFolder)
    await readCommittedOnDisks(this.#transactionsStage, dataFolder)
  }
}

/** Returns each partition's end offset as of the last poll of that partition. */
function endsOf<Read extends Poll>(polls: readonly Read[], end: (poll: Read) => number): number[] {
  const ends: number[] = []
  for (const poll of polls) ends[poll.partition] = end(poll)
  return ends
}

/** Rejects if the work takes longer than the cluster's recovery timeout. */
async function within(what: string, work: Promise<unknown>): Promise<void> {
  let over = false
  const done = work.then(() => (over = true))
  await Promise.race([done, until(what, () => over, healMs)])
}
