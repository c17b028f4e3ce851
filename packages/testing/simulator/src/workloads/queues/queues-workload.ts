import { type ClientWorld, Violation, type Workload } from '../../types.ts'
import { ClientProcess } from '../client/client-process.ts'
import { sumCounts } from '../sum-counts.ts'
import type { WorldOf } from '../world-of.ts'
import { WorkerPool } from './clients/worker-pool.ts'
import { GroupAdmin } from './clients/group-admin.ts'
import { JobProducers } from './clients/job-producers.ts'
import { LogCopy } from './clients/log-copy.ts'
import { confirmed, type Verdict } from './history.ts'
import { checkQueue } from './rules/check-queue.ts'
import { type QueueSettings, type QueueEnvironment, queueTopics } from './settings.ts'

const WORKER_HOSTS = 2
const DELETION_MS_MAX = 4000
const KEPT_RECORDS_MAX = 40
const POLL_INTERVAL_MS = 300
/** After all faults have ended, a group with unprocessed records must advance its offsets within this time (Q10). */
const STALL_TIMEOUT_MS = 30_000

export function createQueuesWorkload(
  worldOf: WorldOf,
  settings: QueueSettings,
  environment: QueueEnvironment
): Workload & Required<Pick<Workload, 'prepare'>> {
  return new QueuesWorkload(worldOf, settings, environment)
}

class QueuesWorkload implements Workload {
  readonly name = 'queues'
  readonly #world: ClientWorld
  readonly #settings: QueueSettings
  readonly #environment: QueueEnvironment
  readonly #operator: ClientProcess
  readonly #producers: JobProducers
  readonly #groups: readonly { readonly pool: WorkerPool; readonly admin: GroupAdmin }[]
  readonly #jobs: readonly LogCopy[]
  readonly #deadLetters: readonly LogCopy[]
  #running = false
  #operations = 0
  /** The highest sum of the groups' start offsets, so that offsets that go back and forth do not count. */
  progress = 0

  constructor(worldOf: WorldOf, settings: QueueSettings, environment: QueueEnvironment) {
    const { partitions, deadLetterPartitions } = settings
    this.#world = worldOf('jobs')
    this.#settings = settings
    this.#environment = environment
    this.#operator = new ClientProcess(this.#world, { name: 'queues-operator', topics: Object.values(queueTopics) })
    this.#producers = new JobProducers(this.#world, settings)
    const worlds = Array.from({ length: WORKER_HOSTS }, (_, index) => worldOf(`workers-${index}`))
    this.#groups = settings.groups.map((group) => ({
      pool: new WorkerPool({ group, partitions, worlds, onStep: environment.onStep }),
      admin: new GroupAdmin(this.#operator, group)
    }))
    const copiesOf = (topic: string, length: number): LogCopy[] =>
      Array.from({ length }, (_, index) => new LogCopy(this.#operator, topic, index))
    this.#jobs = copiesOf(queueTopics.jobs, partitions)
    this.#deadLetters = copiesOf(queueTopics.deadLetters, deadLetterPartitions)
  }

  get idle(): boolean {
    return !this.#running && this.#operations === 0 && this.#producers.idle
  }

  async prepare(): Promise<void> {
    await this.#operator.learnTopics()
    for (const { admin } of this.#groups) await admin.configure()
  }

  start(): void {
    this.#running = true
    this.#producers.start()
    for (const { pool, admin } of this.#groups) {
      pool.start({ workers: this.#settings.workersPerGroup, activeMember: true })
      const { resetAfterMs } = pool.group
      if (resetAfterMs !== undefined) this.#operate(resetAfterMs, () => this.#reset(pool, admin))
    }
    if (this.#settings.deletions) this.#deleteLater()
  }

  stop(): void {
    this.#running = false
    this.#producers.stop()
    for (const { pool } of this.#groups) pool.stop('kill')
  }

  counts(): Readonly<Record<string, number>> {
    const histories = this.#groups.flatMap(({ pool }) => pool.histories)
    const deliveries = histories.flatMap(({ rounds }) => rounds.flatMap((round) => round.deliveries))
    const having = (verdict: Verdict): number => deliveries.filter((one) => confirmed(one, verdict)).length
    const sizeOf = (copies: readonly LogCopy[]): number => copies.reduce((sum, { records }) => sum + records.size, 0)
    return {
      jobs: sizeOf(this.#jobs),
      jobsDelivered: deliveries.length,
      jobsAccepted: having('accept'),
      jobsReleased: having('release'),
      jobsRejected: having('reject'),
      jobsRenewed: having('renew'),
      deadLetters: sizeOf(this.#deadLetters),
      queueResets: histories.filter(({ rounds }) => rounds.length > 1).length,
      ...sumCounts(this.#groups.map(({ pool }) => pool.counts))
    }
  }

  async check(): Promise<void> {
    for (const { pool } of this.#groups) pool.start({ workers: 1, activeMember: false })
    try {
      await this.#waitUntilDone()
      for (const copy of this.#deadLetters) await copy.catchUp()
    } finally {
      for (const { pool } of this.#groups) pool.stop('kill')
      this.#operator.die()
    }
    this.#verify()
  }

  /** Runs the operation after a delay, unless the workload has stopped by then. */
  #operate(delayMs: number, operation: () => Promise<void>): void {
    this.#world.scheduler.after(delayMs, () => {
      if (!this.#running) return
      this.#operations++
      this.#operator.live(async () => {
        await operation()
        this.#operations--
      })
    })
  }

  /** Stops the workers and resets the group to a random offset. Leaders may still be saving acknowledgements. */
  async #reset(pool: WorkerPool, admin: GroupAdmin): Promise<void> {
    const { random } = this.#world
    for (const copy of this.#jobs) await copy.catchUp()
    pool.stop(random.int(4) === 0 ? 'kill' : 'leave')
    while (pool.size > 0) await this.#operator.pause()
    const startOffsets = this.#jobs.map(({ endOffset }) => random.int(endOffset + 1))
    const allAnswered = await admin.reset(startOffsets, this.#environment.onStep)
    for (const { rounds, partition } of pool.histories) {
      rounds.push({ resetTo: startOffsets[partition], mayRestart: !allAnswered, deliveries: [] })
    }
    if (this.#running) pool.start({ workers: this.#settings.workersPerGroup, activeMember: true })
  }

  #deleteLater(): void {
    const { random } = this.#world
    this.#operate(1 + random.int(DELETION_MS_MAX), async () => {
      const copy = this.#jobs[random.int(this.#jobs.length)]!
      await copy.catchUp()
      await copy.deleteAllBut(random.int(KEPT_RECORDS_MAX))
      this.#deleteLater()
    })
  }

  /** Q10: once the workers start accepting all records, each group reaches the end of every partition with no lag. */
  async #waitUntilDone(): Promise<void> {
    const operator = this.#operator
    let last = { left: '', sinceMs: operator.nowMs }
    for (;;) {
      await operator.sleep(POLL_INTERVAL_MS)
      for (const copy of this.#jobs) await copy.catchUp()
      const left = (await this.#whatIsLeft()).join('; ')
      if (left === '') return
      if (left !== last.left) last = { left, sinceMs: operator.nowMs }
      if (operator.nowMs - last.sinceMs > STALL_TIMEOUT_MS) {
        throw new Violation('Q10', `no progress for ${STALL_TIMEOUT_MS / 1000} s: ${left}`)
      }
    }
  }

  async #whatIsLeft(): Promise<string[]> {
    const left: string[] = []
    let completed = 0
    for (const { pool, admin } of this.#groups) {
      const responses = await admin.offsets([...this.#jobs.keys()])
      for (const [partition, { endOffset }] of this.#jobs.entries()) {
        const { startOffset, lag } = responses.find(({ partitionIndex }) => partitionIndex === partition) ?? {}
        completed += Math.min(Math.max(startOffset ?? 0, 0), endOffset)
        if (startOffset === endOffset && lag === 0) continue
        left.push(`${pool.group.groupId} is at ${startOffset} of ${endOffset} in partition ${partition}, lag ${lag}`)
      }
    }
    this.progress = Math.max(this.progress, completed)
    return left
  }

  #verify(): void {
    const { brokerIds, clock } = this.#world
    const clocks = new Map(brokerIds.map((nodeId) => [nodeId, this.#environment.clockRangeOf(nodeId)]))
    const deadLetters = this.#deadLetters.map(({ records }) => [...records.values()])
    for (const history of this.#groups.flatMap(({ pool }) => pool.histories)) {
      const { records } = this.#jobs[history.partition]!
      checkQueue({ history, records, deadLetters, clocks }, clock.wallMs())
    }
  }
}
