import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import type { ClientWorld, Workload, WorkloadShape } from '../../types.ts'
import { ClientProcess, CoordinatorKind } from '../client/client-process.ts'
import { CoordinatorLink } from '../client/coordinator-link.ts'
import { checkCode } from '../history/codes.ts'
import { ConsumerGroupHistory } from './consumer-group-history.ts'
import { ConsumerMember, newCounts } from './consumer-member.ts'
import { readAs } from './member-offsets.ts'

export interface ConsumerGroupsSettings {
  /** `group.consumer.session.timeout.ms` */
  readonly sessionTimeoutMs: number
}

const MEMBERS = 3
const RESTART_MS_MAX = 1500
/** The extra time that a group may take to stabilize after its timeouts have expired (C5). */
const GRACE_MS = 5000
const POLL_INTERVAL_MS = 50
const ATTEMPTS_MAX = 200

/** A KIP-848 consumer group. Its members join, commit offsets and leave. Some of them are static. */
export class ConsumerGroupsWorkload implements Workload {
  readonly name = 'consumer groups'
  readonly #world: ClientWorld
  readonly #history: ConsumerGroupHistory
  readonly #settings: ConsumerGroupsSettings
  readonly #rebalanceTimeoutMs: number
  readonly #assignor: string | null
  readonly #counts = newCounts()
  /** One slot per member. When a member's process exits, a new one takes its slot. */
  readonly #members: (ConsumerMember | undefined)[] = []
  #started = 0
  #running = false

  constructor(world: ClientWorld, shape: WorkloadShape, settings: ConsumerGroupsSettings) {
    this.#world = world
    this.#history = new ConsumerGroupHistory('consumers-0', shape)
    this.#settings = settings
    this.#rebalanceTimeoutMs = 2000 + world.random.int(3000)
    this.#assignor = ([null, 'uniform', 'range'] as const)[world.random.int(3)]!
  }

  get idle(): boolean {
    return !this.#running
  }

  start(): void {
    this.#running = true
    for (let slot = 0; slot < MEMBERS; slot++) this.#begin(slot)
  }

  stop(): void {
    this.#running = false
    for (const member of this.#members) member?.kill()
  }

  counts(): Readonly<Record<string, number>> {
    return { ...this.#counts, consumerStaleReads: this.#history.staleReads }
  }

  async check(): Promise<void> {
    const process = new ClientProcess(this.#world, { name: 'consumers-check', topics: this.#history.topics })
    const coordinator = new CoordinatorLink(process, { kind: CoordinatorKind.group, key: this.#history.groupId })
    await process.learnTopics()
    await this.#checkOffsets(process, coordinator)
    await this.#checkStable(process, coordinator)
    await this.#checkOffsets(process, coordinator)
    process.die()
  }

  #begin(slot: number): void {
    if (!this.#running) return
    // The odd-numbered slots hold static members.
    const instanceId = slot % 2 === 0 ? null : `instance-${slot}`
    const member = this.#create(`consumer-${slot}-${this.#started++}`, {
      instanceId,
      activeMember: true,
      onFinished: () => {
        this.#members[slot] = undefined
        this.#world.scheduler.after(1 + this.#world.random.int(RESTART_MS_MAX), () => this.#begin(slot))
      }
    })
    this.#members[slot] = member
    member.start()
  }

  #create(
    name: string,
    options: { instanceId: string | null; activeMember: boolean; onFinished: () => void }
  ): ConsumerMember {
    return new ConsumerMember(this.#world, this.#history, {
      name,
      ...options,
      sessionTimeoutMs: this.#settings.sessionTimeoutMs,
      rebalanceTimeoutMs: this.#rebalanceTimeoutMs,
      assignor: this.#assignor,
      counts: this.#counts
    })
  }

  /** C3: reads back every committed offset from the coordinator and checks it. */
  async #checkOffsets(process: ClientProcess, coordinator: CoordinatorLink): Promise<void> {
    const history = this.#history
    for (const partition of history.partitions) {
      for (let attemptsLeft = ATTEMPTS_MAX; ; attemptsLeft--) {
        const errorCode = await readAs({ process, coordinator, history }, { partition, isFinal: true })
        if (errorCode === ErrorCode.NONE) break
        if (attemptsLeft === 0) throw history.violation('C5', `the committed offset of ${partition} cannot be read`)
        coordinator.isLost(errorCode)
        await process.pause()
      }
    }
  }

  /**
   * C5: new members must form a stable group within the time limit, and all partitions must be assigned to them. The
   * members leave the group after the check.
   */
  async #checkStable(process: ClientProcess, coordinator: CoordinatorLink): Promise<void> {
    const limitMs = Math.max(this.#settings.sessionTimeoutMs, this.#rebalanceTimeoutMs) + GRACE_MS
    const deadlineMs = process.nowMs + limitMs
    const members = Array.from({ length: MEMBERS }, (_, index) =>
      this.#create(`newcomer-${index}`, { instanceId: null, activeMember: false, onFinished: () => {} })
    )
    for (const member of members) member.start()
    while (!this.#isShared(members) || !(await this.#isStable(process, coordinator))) {
      if (process.nowMs > deadlineMs) {
        const seen = members.map(({ epoch, owned }) => `epoch ${epoch} with ${owned.size}`).join(', ')
        throw this.#history.violation('C5', `the group did not stabilize within ${limitMs} ms: ${seen}`)
      }
      await process.sleep(POLL_INTERVAL_MS)
    }
    await Promise.all(members.map((member) => new Promise<void>((resolve) => member.retire(resolve))))
  }

  #isShared(members: readonly ConsumerMember[]): boolean {
    const epoch = members[0]!.epoch
    if (epoch === 0 || members.some((member) => member.epoch !== epoch)) return false
    return new Set(members.flatMap(({ owned }) => [...owned])).size === this.#history.partitions.length
  }

  async #isStable(process: ClientProcess, coordinator: CoordinatorLink): Promise<boolean> {
    const message = { groupIds: [this.#history.groupId], includeAuthorizedOperations: false }
    const response = await coordinator.ask({ api: ConsumerGroupDescribeApi, version: 0, message })
    const group = response?.groups[0]
    if (group !== undefined) checkCode('ConsumerGroupDescribe', group.errorCode, process.name)
    coordinator.isLost(group?.errorCode)
    return group?.groupState === 'Stable'
  }
}
