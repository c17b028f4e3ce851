import { ErrorCode } from '@gregor/protocol'
import {
  StreamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatResponse,
  type Topology
} from '@gregor/protocol/messages/streams-group-heartbeat'
import type { ClientWorld } from '../../types.ts'
import { ClientProcess, CoordinatorKind } from '../client/client-process.ts'
import { CoordinatorLink } from '../client/coordinator-link.ts'
import type { Holder, Owners } from '../consumer-groups/owners.ts'
import { split } from '../groups/partition-names.ts'
import { checkCode } from '../history/codes.ts'
import { inAnyRole, namesOf, NO_TASKS, STREAMS_GROUP, type StreamsSettings, type TaskLists } from './settings.ts'
import { type StreamsHistory, violation } from './streams-history.ts'

export interface ThreadOptions extends StreamsSettings {
  readonly name: string
  readonly instanceId: string | null
  readonly processId: string
  /** C6: the tasks that the threads of this process hold in any role. */
  readonly siblings: Owners
  readonly topology: Topology
  readonly version: number
  /** The percentage of responses that the thread drops, as if they had been lost. */
  readonly lostOf100: number
  readonly onRevoke: (nodeId: number) => void
}

/** Only this fraction of a timeout is guaranteed, because the coordinator's clock may run slightly fast. */
const SESSION_SHARE = 0.9
/** With these values, a restoring task is within the default `acceptable.recovery.lag` after two heartbeats. */
const CHANGELOG_END = 40_000
const RESTORED_PER_HEARTBEAT = 16_000

/** A member of a streams group. It holds revoked tasks until `release` is called, as if it were committing them. */
export class StreamThread {
  readonly process: ClientProcess
  readonly coordinator: CoordinatorLink
  readonly memberId: string
  epoch = 0
  /** The next offset of each active task, once it is known. A task that is assigned again gets a new entry. */
  readonly positions = new Map<string, { offset?: number }>()
  /** The node that answered the latest heartbeat. Undefined if the next heartbeat must list the tasks. */
  confirmedBy: number | undefined
  /** A thread that is frozen sends no heartbeats. */
  frozenUntilMs = 0
  tasks = NO_TASKS
  /** The next assignment. It replaces `tasks` once the thread has released its revoked tasks. */
  #pending: TaskLists | undefined
  #releasedMs = -Infinity
  #reported = NO_TASKS
  readonly #restored = new Map<string, number>()
  readonly #history: StreamsHistory
  readonly #options: ThreadOptions
  readonly #asRunner: Holding
  readonly #asSibling: Holding
  #isLeaving = false

  constructor(world: ClientWorld, history: StreamsHistory, options: ThreadOptions) {
    const { name, topology } = options
    this.#history = history
    this.#options = options
    this.process = new ClientProcess(world, { name, topics: topology.subtopologies.flatMap((one) => one.sourceTopics) })
    this.coordinator = new CoordinatorLink(this.process, { kind: CoordinatorKind.group, key: STREAMS_GROUP })
    this.memberId = name
    this.#asRunner = { name, owned: new Set(), lease: { nodeId: -1, untilMs: 0 } }
    this.#asSibling = { ...this.#asRunner }
    history.owners.holders.add(this.#asRunner)
    options.siblings.holders.add(this.#asSibling)
  }

  /** Sends heartbeats until `leave` is called, and then leaves the group. */
  async run(): Promise<void> {
    const { instanceId, version } = this.#options
    while (!this.#isLeaving) {
      await this.process.sleep(await this.#heartbeat())
      if (this.frozenUntilMs > this.process.nowMs) await this.process.sleep(this.frozenUntilMs - this.process.nowMs)
    }
    this.#loseTasks()
    const message = { ...this.#identity, memberEpoch: instanceId === null ? -1 : -2 }
    await this.coordinator.ask({ api: StreamsGroupHeartbeatApi, version, message })
    this.process.die()
  }

  leave(): void {
    this.#isLeaving = true
  }

  release(): void {
    if (this.#pending === undefined) return
    this.#releasedMs = this.process.nowMs
    this.#hold(this.#pending)
  }

  get #identity() {
    const { memberId, epoch: memberEpoch } = this
    const { instanceId } = this.#options
    return { groupId: STREAMS_GROUP, memberId, memberEpoch, instanceId, endpointInformationEpoch: 0 }
  }

  /** Resolves with the time until the next heartbeat. */
  async #heartbeat(): Promise<number> {
    const { version, topology, processId, rebalanceTimeoutMs, lostOf100 } = this.#options
    const { random } = this.process.world
    const nodeId = await this.coordinator.node()
    const { tasks } = this
    const message = {
      ...this.#identity,
      ...(this.epoch === 0 && { topology, processId, rebalanceTimeoutMs, clientTags: [] }),
      ...((this.confirmedBy !== nodeId || tasks !== this.#reported) && tasks),
      ...(version >= 1 && this.#restore())
    }
    const sentMs = this.process.nowMs
    const received = await this.process.ask(nodeId, { api: StreamsGroupHeartbeatApi, version, message })
    const response = random.int(100) < lostOf100 ? undefined : received
    if (response?.errorCode !== ErrorCode.NONE) {
      this.#failed(response?.errorCode)
      return 20 + random.int(180)
    }
    this.confirmedBy = nodeId
    this.#reported = tasks
    this.#take(response, { nodeId, sentMs })
    return 1 + random.int(response.heartbeatIntervalMs)
  }

  /** Restores more of the state of each stateful task, and returns the offsets to report. */
  #restore() {
    const { subtopologyId } = this.#options.topology.subtopologies[0]!
    for (const task of inAnyRole(this.tasks).filter((name) => split(name).topic === subtopologyId))
      this.#restored.set(task, Math.min(CHANGELOG_END, (this.#restored.get(task) ?? 0) + RESTORED_PER_HEARTBEAT))
    const taskOffsets = Array.from(this.#restored, ([task, offset]) => ({
      subtopologyId,
      partition: split(task).index,
      offset
    }))
    return { taskOffsets, taskEndOffsets: taskOffsets.map((task) => ({ ...task, offset: CHANGELOG_END })) }
  }

  #failed(errorCode: number | undefined): void {
    if (errorCode === undefined) this.#history.counts.streamsLostResponses++
    else checkCode('StreamsGroupHeartbeat', errorCode, this.memberId)
    this.confirmedBy = undefined
    if (this.coordinator.isLost(errorCode) || this.epoch === 0) return
    this.#history.counts.streamsFenced++
    this.#loseTasks()
  }

  #loseTasks(): void {
    this.epoch = 0
    this.#hold(NO_TASKS)
  }

  #take(
    response: StreamsGroupHeartbeatResponse,
    { nodeId, sentMs }: Readonly<Record<'nodeId' | 'sentMs', number>>
  ): void {
    const { memberEpoch: epoch, activeTasks, standbyTasks, warmupTasks } = response
    const { instanceId, siblings, sessionTimeoutMs, rebalanceTimeoutMs, onRevoke } = this.#options
    const { counts, owners } = this.#history
    if (epoch < Math.max(this.epoch, 1))
      throw violation('C1', `${this.memberId} received epoch ${epoch} after epoch ${this.epoch}`)
    if (this.epoch === 0) counts.streamsJoins++
    this.epoch = epoch
    if (activeTasks !== null && standbyTasks !== null && warmupTasks !== null) {
      const next = { activeTasks, standbyTasks, warmupTasks }
      const grant = { owner: instanceId ?? this.memberId, epoch, nodeId, sentMs, nowMs: this.process.nowMs }
      owners.assigned(this.#asRunner, { ...grant, partitions: namesOf(activeTasks) })
      siblings.assigned(this.#asSibling, { ...grant, partitions: inAnyRole(next) })
      counts.streamsStandbys += standbyTasks.length
      counts.streamsWarmups += warmupTasks.length
      if (inAnyRole(this.tasks).every((task) => inAnyRole(next).includes(task))) this.#hold(next)
      else {
        if (this.#pending === undefined) counts.streamsRevocations++
        this.#pending = next
        onRevoke(nodeId)
      }
    }
    // The rebalance timeout runs until a heartbeat reports that the tasks were released, and earlier heartbeats do not
    // extend it.
    if (this.#pending !== undefined || sentMs <= this.#releasedMs) return
    const untilMs = sentMs + Math.min(sessionTimeoutMs, rebalanceTimeoutMs) * SESSION_SHARE
    this.#asRunner.lease = this.#asSibling.lease = { nodeId, untilMs }
  }

  #hold(tasks: TaskLists): void {
    const active = namesOf(tasks.activeTasks)
    this.tasks = tasks
    this.#pending = undefined
    for (const task of this.positions.keys()) if (!active.includes(task)) this.positions.delete(task)
    for (const task of active) if (!this.positions.has(task)) this.positions.set(task, {})
    Object.assign(this.#asRunner, { owned: new Set(active), ownedSinceMs: this.process.nowMs })
    Object.assign(this.#asSibling, { owned: new Set(inAnyRole(tasks)), ownedSinceMs: this.process.nowMs })
  }
}

type Holding = { -readonly [Key in keyof Holder]: Holder[Key] }
