import { groupBy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  ConsumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatResponse
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import type { ClientWorld } from '../../types.ts'
import { ClientProcess, CoordinatorKind } from '../client/client-process.ts'
import { CoordinatorLink } from '../client/coordinator-link.ts'
import { split } from '../groups/partition-names.ts'
import { checkCode } from '../history/codes.ts'
import type { ConsumerGroupHistory } from './consumer-group-history.ts'
import { commitAs, type MemberIdentity, readAs } from './member-offsets.ts'
import type { Holder } from './owners.ts'

export interface ConsumerMemberOptions {
  readonly name: string
  /** The instance id of a static member (KIP-345), or null for any other member. */
  readonly instanceId: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly assignor: string | null
  /** Called when an active member exits on its own, so that another process can replace it. */
  readonly onFinished: () => void
  /** An active member commits, leaves and crashes at random. Other members just stay in the group. */
  readonly activeMember: boolean
}

export const newCounts = () => ({
  consumerJoins: 0,
  consumerHeartbeats: 0,
  consumerCommits: 0,
  consumerOffsetReads: 0,
  consumerLeaves: 0,
  consumerCrashes: 0,
  consumerFenced: 0
})
export type ConsumerCounts = ReturnType<typeof newCounts>

/** How often an active member takes each action, per 100 steps. */
const STEPS = { commit: 45, read: 12, staleCommit: 4, strangerCommit: 3, leave: 3, crash: 3 } as const
const LEAVING = -1
const LEAVING_TEMPORARILY = -2
/** Only this fraction of a timeout is guaranteed, because the coordinator's clock may run slightly fast. */
const SESSION_SHARE = 0.9

/** A process that is a member of a KIP-848 consumer group. It sends one request at a time. */
export class ConsumerMember implements Holder {
  readonly process: ClientProcess
  readonly #history: ConsumerGroupHistory
  readonly #options: ConsumerMemberOptions
  readonly #counts: ConsumerCounts
  readonly #coordinator: CoordinatorLink
  readonly #version: number
  #memberId: string
  /** The member epoch. It is 0 while the member is joining. */
  #epoch = 0
  #intervalMs = 100
  owned = new Set<string>()
  ownedSinceMs = 0
  lease = { nodeId: -1, untilMs: 0 }
  /** Whether the next heartbeat must include all fields, because the member is new or a response was lost. */
  #sendsAllFields = true
  /** Whether the owned partitions have changed since the coordinator last acknowledged them. */
  #sendsOwned = false
  #knownIds = new Set<string>()
  #running = false
  #onLeft: (() => void) | undefined

  constructor(
    world: ClientWorld,
    history: ConsumerGroupHistory,
    { counts, ...options }: ConsumerMemberOptions & { readonly counts: ConsumerCounts }
  ) {
    this.#history = history
    this.#options = options
    this.#counts = counts
    this.process = new ClientProcess(world, { name: options.name, topics: history.topics })
    this.#coordinator = new CoordinatorLink(this.process, { kind: CoordinatorKind.group, key: history.groupId })
    this.#version = world.random.int(2)
    this.#memberId = this.#version >= 1 ? Buffer.from(world.random.bytes(16)).toString('base64url') : ''
  }

  get name(): string {
    return this.#options.name
  }

  get epoch(): number {
    return this.#epoch
  }

  start(): void {
    this.#running = true
    this.#history.owners.holders.add(this)
    this.process.live(async () => {
      await this.process.learnTopics()
      while (this.#running) await this.#step()
    })
  }

  /** Kills the process. The member stays in the group until its session expires. */
  kill(): void {
    this.#running = false
    this.process.die()
  }

  /** Leaves the group cleanly and then calls `done`. */
  retire(done: () => void): void {
    this.#onLeft = done
  }

  async #step(): Promise<void> {
    const { random } = this.process.world
    if (this.#onLeft !== undefined) return this.#leave(LEAVING)
    if (this.#epoch === 0 || this.#sendsAllFields || this.#sendsOwned) return this.#heartbeat()
    await this.process.sleep(1 + random.int(2 * this.#intervalMs))
    let left = this.#options.activeMember ? random.int(100) : 100
    const isChosen = (share: number): boolean => (left -= share) < 0
    if (isChosen(STEPS.commit)) return this.#commit()
    if (isChosen(STEPS.read)) return this.#read()
    if (isChosen(STEPS.staleCommit)) return this.#commitInOldEpoch()
    if (isChosen(STEPS.strangerCommit))
      return this.#commit(() => ({ memberId: `${this.#memberId}-stranger` }), 'it is not a member')
    if (isChosen(STEPS.leave)) return this.#leave(this.#options.instanceId === null ? LEAVING : LEAVING_TEMPORARILY)
    if (isChosen(STEPS.crash)) {
      this.#counts.consumerCrashes++
      this.kill()
      return this.#options.onFinished()
    }
    return this.#heartbeat()
  }

  async #heartbeat(): Promise<void> {
    const { groupId, topics, highestEpoch: before } = this.#history
    const { instanceId, rebalanceTimeoutMs, assignor } = this.#options
    const joins = this.#epoch === 0
    const isNew = joins && instanceId === null && this.#memberId !== '' && !this.#knownIds.has(this.#memberId)
    if (joins) this.#counts.consumerJoins++
    this.#knownIds.add(this.#memberId)
    const all = joins || this.#sendsAllFields
    const message = {
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      instanceId,
      ...(all ? { rebalanceTimeoutMs, subscribedTopicNames: topics, serverAssignor: assignor } : {}),
      topicPartitions: all || this.#sendsOwned ? this.#ownedByTopic() : null
    }
    const nodeId = await this.#coordinator.node()
    const sentMs = this.process.nowMs
    const response = await this.#coordinator.ask({ api: ConsumerGroupHeartbeatApi, version: this.#version, message })
    if (response !== undefined) checkCode('ConsumerGroupHeartbeat', response.errorCode, this.name)
    if (response?.errorCode !== ErrorCode.NONE) return this.#failed(response?.errorCode)
    this.#counts.consumerHeartbeats++
    this.#intervalMs = response.heartbeatIntervalMs
    this.#sendsAllFields = false
    this.#sendsOwned = false
    // The next response may revoke partitions but never reach the member. In that case, the member is only guaranteed
    // to stay in the group until the rebalance timeout expires.
    const leaseMs = Math.min(this.#options.sessionTimeoutMs, rebalanceTimeoutMs) * SESSION_SHARE
    this.lease = { nodeId, untilMs: sentMs + leaseMs }
    this.#takeEpoch(response, { joins, before, isNew })
    this.#takeAssignment(response, { nodeId, sentMs })
  }

  /** C1: a member's epoch never decreases. */
  #takeEpoch(
    { memberId, memberEpoch }: ConsumerGroupHeartbeatResponse,
    { joins, before, isNew }: { readonly joins: boolean; readonly before: number; readonly isNew: boolean }
  ): void {
    if (memberId !== null) this.#memberId = memberId
    if (joins) this.#history.joined(this.name, { epoch: memberEpoch, before, isNew })
    else if (memberEpoch < this.#epoch) {
      throw this.#history.violation('C1', `${this.name} received epoch ${memberEpoch} after epoch ${this.#epoch}`)
    }
    this.#history.hasEpoch(memberEpoch)
    this.#epoch = memberEpoch
  }

  /** Immediately releases the partitions that are no longer assigned. The next heartbeat reports the release. */
  #takeAssignment(
    { assignment, memberEpoch }: ConsumerGroupHeartbeatResponse,
    { nodeId, sentMs }: { readonly nodeId: number; readonly sentMs: number }
  ): void {
    if (assignment === null) return
    const { view } = this.process.client
    const partitions = assignment.topicPartitions.flatMap(({ topicId, partitions: indexes }) =>
      indexes.map((index) => `${view.topicName({ topic: '', topicId })}-${index}`)
    )
    const unknown = partitions.find((partition) => !this.#history.partitions.includes(partition))
    if (unknown !== undefined) throw this.#history.violation('C2', `${this.name} is assigned ${unknown}`)
    const owner = this.#options.instanceId ?? this.#memberId
    const { nowMs } = this.process
    this.#history.owners.assigned(this, { owner, epoch: memberEpoch, partitions, nodeId, nowMs, sentMs })
    const assigned = new Set(partitions)
    const isSame = assigned.size === this.owned.size && partitions.every((partition) => this.owned.has(partition))
    this.owned = assigned
    if (!isSame) this.ownedSinceMs = nowMs
    this.#sendsOwned = !isSame
  }

  async #failed(errorCode: number | undefined): Promise<void> {
    const isMissing = errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_MEMBER_EPOCH
    this.#sendsAllFields = true
    if (errorCode === ErrorCode.FENCED_INSTANCE_ID) {
      this.#counts.consumerFenced++
      this.kill()
      return this.#options.onFinished()
    }
    if (isMissing) {
      this.#counts.consumerFenced++
      this.#epoch = 0
      this.owned = new Set()
    }
    this.#coordinator.isLost(errorCode)
    return this.process.pause()
  }

  /**
   * Commits with a stale epoch, except for static members, which commit normally. A restarted static member inherits
   * its partitions with epoch 0, so no epoch is known to be stale for it.
   */
  #commitInOldEpoch(): Promise<void> {
    if (this.#options.instanceId !== null) return this.#commit()
    const { owners } = this.#history
    return this.#commit(
      (partition) => ({ memberEpoch: owners.lastEpochOfOthers(partition, this.#memberId, this.#epoch) }),
      'it did not own the partition in that epoch'
    )
  }

  /** `other` overrides the member id or the epoch, to produce a commit that the coordinator must reject. */
  async #commit(other?: (partition: string) => Partial<MemberIdentity>, rejectedBecause?: string): Promise<void> {
    const { random } = this.process.world
    const partition = [...this.owned][random.int(Math.max(1, this.owned.size))]
    if (partition === undefined) return this.#heartbeat()
    const identity = { memberId: this.#memberId, memberEpoch: this.#epoch, ...other?.(partition) }
    const errorCode = await commitAs(this.#context, { identity, partition, rejectedBecause })
    if (errorCode === ErrorCode.NONE) this.#counts.consumerCommits++
    return this.#afterOffsets(errorCode)
  }

  async #read(): Promise<void> {
    const { random } = this.process.world
    const { partitions } = this.#history
    const partition = partitions[random.int(partitions.length)]!
    const identity = { memberId: this.#memberId, memberEpoch: this.#epoch }
    const errorCode = await readAs(this.#context, random.int(2) === 0 ? { partition } : { partition, identity })
    this.#counts.consumerOffsetReads++
    return this.#afterOffsets(errorCode)
  }

  /** The next heartbeat returns the latest epoch, or reports that the member is no longer in the group. */
  async #afterOffsets(errorCode: number | undefined): Promise<void> {
    if (errorCode === ErrorCode.NONE) return
    this.#coordinator.isLost(errorCode)
    await this.process.pause()
    if (this.#running) await this.#heartbeat()
  }

  async #leave(memberEpoch: number): Promise<void> {
    const { groupId } = this.#history
    const identity = { memberId: this.#memberId, memberEpoch: this.#epoch }
    const partition = [...this.owned][0]
    const { instanceId } = this.#options
    const message = { groupId, memberId: this.#memberId, memberEpoch, instanceId }
    if (memberEpoch === LEAVING) this.owned = new Set()
    const response = await this.#coordinator.ask({ api: ConsumerGroupHeartbeatApi, version: this.#version, message })
    if (response !== undefined) checkCode('ConsumerGroupHeartbeat', response.errorCode, this.name)
    const errorCode = response?.errorCode
    const isGone = errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_MEMBER_ID
    if (this.#onLeft !== undefined && !isGone) return this.#failed(errorCode)
    this.#counts.consumerLeaves++
    this.owned = new Set()
    if (isGone && partition !== undefined && identity.memberEpoch > 0 && this.#onLeft === undefined) {
      await commitAs(this.#context, { identity, partition, rejectedBecause: 'it has left' })
    }
    this.kill()
    if (this.#onLeft === undefined) this.#options.onFinished()
    else this.#onLeft()
  }

  #ownedByTopic(): { topicId: string; partitions: number[] }[] {
    const { view } = this.process.client
    const byTopic = groupBy(Array.from(this.owned, split), ({ topic }) => topic)
    return [...byTopic].map(([topic, all]) => ({
      topicId: view.topicId(topic),
      partitions: all.map(({ index }) => index)
    }))
  }

  get #context() {
    return { process: this.process, coordinator: this.#coordinator, history: this.#history }
  }
}
