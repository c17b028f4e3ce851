import { ErrorCode } from '@gregor/protocol'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { type DescribedGroup, StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import type { ClientWorld, Workload, WorkloadShape } from '../../types.ts'
import { ClientProcess, CoordinatorKind } from '../client/client-process.ts'
import { CoordinatorLink } from '../client/coordinator-link.ts'
import { Owners } from '../consumer-groups/owners.ts'
import { partitionNames } from '../groups/partition-names.ts'
import { checkCode } from '../history/codes.ts'
import { TopicsWorkload } from '../topics.ts'
import { stableOffset } from '../transactions/group-position.ts'
import type { WorldOf } from '../world-of.ts'
import { count, logOf } from './counter.ts'
import { GROWING_TOPIC, namesOf, STREAMS_GROUP, type StreamsSettings, topologyOver } from './settings.ts'
import { StreamThread } from './stream-thread.ts'
import { checkDescription, StreamsHistory, violation } from './streams-history.ts'

/** The number of threads in each instance. The second instance uses static membership. */
const THREADS = [2, 1, 1]
const STATIC_SLOT = 1
const LIFE_MS_MAX = 6000
const RESTART_MS_MAX = 800
/** The extra time that a group may take to stabilize after its timeouts have expired (C5). */
const GRACE_MS = 10_000
const POLL_INTERVAL_MS = 250

/** A Kafka Streams application (KIP-1071) whose instances start, stop, freeze and crash. */
export class StreamsWorkload implements Workload {
  readonly name = 'streams'
  readonly idle = true
  readonly #worlds: readonly ClientWorld[]
  readonly #settings: StreamsSettings
  readonly #onRevoke: (nodeId: number) => void
  readonly #history = new StreamsHistory()
  readonly #stateful: WorkloadShape['topics'][number]
  readonly #growing = { name: GROWING_TOPIC, partitions: 1, replicationFactor: 3, minInsyncReplicas: 2 }
  readonly #threads: StreamThread[] = []
  readonly #admin: ClientProcess
  readonly #coordinator: CoordinatorLink
  #started = 0
  #running = false

  constructor(worldOf: WorldOf, shape: WorkloadShape, settings: StreamsSettings, onRevoke: (nodeId: number) => void) {
    this.#worlds = THREADS.map((_, slot) => worldOf(`streams-${slot}`))
    this.#settings = settings
    this.#onRevoke = onRevoke
    this.#stateful = shape.topics[0]!
    this.#admin = new ClientProcess(this.#worlds[0]!, { name: 'streams-admin', topics: [] })
    this.#coordinator = new CoordinatorLink(this.#admin, { kind: CoordinatorKind.group, key: STREAMS_GROUP })
  }

  async prepare(): Promise<void> {
    const topics = new TopicsWorkload(this.#admin.world, { topics: [this.#growing] })
    topics.start()
    while (!topics.idle) await this.#admin.sleep(50)
  }

  start(): void {
    const admin = this.#admin
    this.#running = true
    THREADS.forEach((_, slot) => this.#restart(slot))
    admin.live(async () => {
      while (this.#running) {
        await admin.sleep(2 * POLL_INTERVAL_MS)
        await (admin.world.random.int(8) === 0 ? this.#grow(2) : this.#describe())
      }
    })
  }

  stop(): void {
    this.#running = false
    for (const { process } of this.#threads) process.die()
  }

  counts(): Readonly<Record<string, number>> {
    return this.#history.counts
  }

  /**
   * Checks that all tasks get assigned to new instances, both before and after partitions are added to a source topic.
   */
  async check(): Promise<void> {
    const threads = [0, 1].flatMap((slot) => this.#startInstance(slot, { isFaulty: false }))
    await this.#untilAssigned(threads, 1)
    while (!(await this.#grow(3))) await this.#admin.pause()
    await this.#untilAssigned(threads, 3)
    for (const task of partitionNames([this.#stateful, { ...this.#growing, partitions: 3 }])) {
      const source = { groupId: STREAMS_GROUP, groupCoordinator: this.#coordinator, log: logOf(task) }
      this.#history.checkCount(task, Math.max(await stableOffset(this.#admin, source), 0))
    }
    for (const thread of threads) thread.leave()
    this.#admin.die()
  }

  #restart(slot: number): void {
    const { random, scheduler } = this.#worlds[slot]!
    scheduler.after(1 + random.int(RESTART_MS_MAX), () => {
      if (!this.#running) return
      const threads = this.#startInstance(slot, { isFaulty: true })
      scheduler.after(1 + random.int(LIFE_MS_MAX), () => this.#end(slot, threads))
    })
  }

  /** A frozen instance keeps processing records after its sessions have expired, so the coordinator has to fence it. */
  #end(slot: number, threads: readonly StreamThread[]): void {
    const fate = this.#worlds[slot]!.random.int(4)
    for (const thread of threads) {
      if (fate === 0) thread.process.die()
      else if (fate === 1) thread.frozenUntilMs = thread.process.nowMs + 2 * this.#settings.sessionTimeoutMs
      else thread.leave()
    }
    if (fate !== 1) this.#restart(slot)
  }

  #startInstance(slot: number, { isFaulty }: { readonly isFaulty: boolean }): StreamThread[] {
    const world = this.#worlds[slot]!
    const instance = `instance-${slot}-${this.#started++}`
    const shared = {
      ...this.#settings,
      // The process id is stored in the state directory, which does not always survive a restart.
      processId: world.random.int(2) === 0 ? `disk-${slot}` : instance,
      siblings: new Owners((message) => violation('C6', `in one process, ${message}`)),
      topology: topologyOver(this.#stateful.name),
      version: world.random.int(4) === 0 ? 0 : 1,
      lostOf100: isFaulty ? 8 : 0,
      onRevoke: this.#onRevoke
    }
    return Array.from({ length: THREADS[slot]! }, (_, index) => {
      const instanceId = isFaulty && slot === STATIC_SLOT ? `static-${index}` : null
      const thread = new StreamThread(world, this.#history, { ...shared, instanceId, name: `${instance}-${index}` })
      this.#threads.push(thread)
      thread.process.live(() => thread.run())
      if (isFaulty) thread.process.live(() => count(thread, this.#history).then(() => thread.leave()))
      return thread
    })
  }

  /** Resolves with true if the topic is known to have at least this many partitions. */
  async #grow(partitions: number): Promise<boolean> {
    const message = {
      topics: [{ name: GROWING_TOPIC, count: partitions, assignments: null }],
      timeoutMs: 1000,
      validateOnly: false
    }
    const response = await this.#admin.ask(this.#admin.client.anyBroker(), { api: CreatePartitionsApi, message })
    const errorCode = response?.results[0]?.errorCode
    return errorCode === ErrorCode.NONE || errorCode === ErrorCode.INVALID_PARTITIONS
  }

  async #describe(): Promise<DescribedGroup | undefined> {
    const message = { groupIds: [STREAMS_GROUP], includeAuthorizedOperations: false }
    const group = (await this.#coordinator.ask({ api: StreamsGroupDescribeApi, version: 0, message }))?.groups[0]
    this.#coordinator.isLost(group?.errorCode)
    if (group === undefined) return undefined
    checkCode('StreamsGroupDescribe', group.errorCode, this.#admin.name)
    checkDescription(group, partitionNames([this.#stateful, this.#growing]))
    return group
  }

  /**
   * C5: waits until all active and standby tasks are assigned to the threads, which run in two processes, and no
   * warm-up tasks remain.
   */
  async #untilAssigned(threads: readonly StreamThread[], partitions: number): Promise<void> {
    const { sessionTimeoutMs, rebalanceTimeoutMs, standbys } = this.#settings
    const deadlineMs = this.#admin.nowMs + Math.max(sessionTimeoutMs, rebalanceTimeoutMs) + GRACE_MS
    const wanted = partitionNames([this.#stateful, { ...this.#growing, partitions }])
    for (;;) {
      for (const thread of threads) thread.release()
      const [active, standby, warmup] = (['activeTasks', 'standbyTasks', 'warmupTasks'] as const).map((role) =>
        threads.flatMap(({ tasks }) => namesOf(tasks[role]))
      )
      const hasCopies = standby!.length === Math.min(standbys, 1) * this.#stateful.partitions && warmup!.length === 0
      const isComplete = hasCopies && wanted.every((task) => active!.includes(task))
      if (isComplete && (await this.#describe())?.groupState === 'Stable') return
      if (this.#admin.nowMs > deadlineMs) {
        const held = JSON.stringify({ state: (await this.#describe())?.groupState, active, standby, warmup })
        throw violation('C5', `its assignment was not completed in time: ${held}`)
      }
      await this.#admin.sleep(POLL_INTERVAL_MS)
    }
  }
}
