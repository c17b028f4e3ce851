import { ErrorCode } from '@gregor/protocol'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { JoinGroupApi, type JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import { LeaveGroupApi } from '@gregor/protocol/messages/leave-group'
import { SyncGroupApi, type SyncGroupResponse } from '@gregor/protocol/messages/sync-group'
import type { ClientWorld } from '../../types.ts'
import { checkCode } from '../history/codes.ts'
import { assign, decodeAssignment, encodeSubscription } from './assignment.ts'
import { GroupClient } from './group-client.ts'
import type { GroupHistory } from './group-history.ts'
import { commitOffset, readOffset } from './group-offsets.ts'

export interface MemberOptions {
  readonly name: string
  /**
   * The instance id of a static member (KIP-345), or null. When a static member restarts, the new process takes over
   * its membership.
   */
  readonly instanceId: string | null
  readonly topics: readonly string[]
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly heartbeatMs: number
  /** An active member randomly commits offsets, leaves the group and rejoins it. Other members just stay in it. */
  readonly activeMember: boolean
}

const PROTOCOL = 'by-turns'
/** How often an active member takes each action, per 100 steps. */
const STEPS = { commit: 45, read: 15, staleCommit: 3, strangerCommit: 3, leave: 2, crash: 2, staticCrash: 6 } as const

/** A member of a classic consumer group. It sends one request at a time. */
export class GroupMember {
  readonly #world: ClientWorld
  readonly #history: GroupHistory
  readonly #options: MemberOptions
  readonly #client: GroupClient
  readonly #joinVersion: number
  #memberId = ''
  /** The member id of this static member's previous process. It is set after the current process has taken over. */
  #zombieId = ''
  #generation = -1
  #owned: readonly string[] = []
  #running = false
  #committing = false
  /** If this function is set, the member leaves the group as soon as possible and then calls it. */
  #onLeft: (() => void) | undefined
  readonly counts = { joins: 0, generations: 0, heartbeats: 0, commits: 0, offsetReads: 0, leaves: 0, crashes: 0 }

  constructor(world: ClientWorld, history: GroupHistory, options: MemberOptions) {
    this.#world = world
    this.#history = history
    this.#options = options
    this.#client = new GroupClient(world, { name: options.name, groupId: history.groupId })
    this.#joinVersion = options.instanceId === null ? 2 + world.random.int(8) : 5 + world.random.int(5)
  }

  get idle(): boolean {
    return !this.#running && !this.#committing
  }

  /** The generation of the member's current assignment, or -1 if it has none. */
  get generation(): number {
    return this.#generation
  }

  get owned(): readonly string[] {
    return this.#owned
  }

  start(): void {
    this.#running = true
    this.#find()
  }

  /** Waits for any in-flight commit and then stops as if the process had been killed. */
  stop(): void {
    this.#running = false
    if (!this.#committing) this.#client.die()
  }

  /** Leaves the group cleanly and then calls `done`. */
  retire(done: () => void): void {
    this.#onLeft = done
  }

  #find(): void {
    this.#client.find(() => this.#proceed())
  }

  #proceed(): void {
    if (!this.#running) return
    if (this.#generation < 0) this.#join()
    else this.#client.after(1 + this.#world.random.int(2 * this.#options.heartbeatMs), () => this.#step())
  }

  #join(): void {
    const { topics, sessionTimeoutMs, rebalanceTimeoutMs, instanceId: groupInstanceId } = this.#options
    const message = {
      groupId: this.#history.groupId,
      groupInstanceId,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      memberId: this.#memberId,
      protocolType: 'consumer',
      protocols: [{ name: PROTOCOL, metadata: encodeSubscription(topics) }]
    }
    this.counts.joins++
    const options = { api: JoinGroupApi, version: this.#joinVersion, message, timeoutMs: rebalanceTimeoutMs + 5000 }
    this.#client.ask(options, (response) => this.#joined(response))
  }

  #joined(response: JoinGroupResponse | undefined): void {
    if (response === undefined) return this.#find()
    const { errorCode, memberId } = response
    checkCode('JoinGroup', errorCode, this.#options.name)
    if (errorCode === ErrorCode.NONE) {
      this.#memberId = memberId
      return this.#sync(response)
    }
    if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) this.#memberId = memberId
    this.#failed(errorCode)
  }

  #sync({ generationId, leader, members, memberId, protocolName, skipAssignment }: JoinGroupResponse): void {
    const leads = leader === memberId && !skipAssignment
    const ids = members.map((member) => member.memberId).sort()
    const before = this.#history.highestGeneration
    const message = {
      groupId: this.#history.groupId,
      generationId,
      memberId,
      groupInstanceId: this.#options.instanceId,
      protocolType: 'consumer',
      protocolName,
      assignments: leads ? assign(ids, this.#history.partitions) : []
    }
    const timeoutMs = this.#options.rebalanceTimeoutMs + 2000
    this.#client.ask({ api: SyncGroupApi, version: 5, message, timeoutMs }, (response) =>
      this.#synced(response, generationId, leads, before)
    )
  }

  #synced(response: SyncGroupResponse | undefined, generation: number, leads: boolean, before: number): void {
    if (response === undefined) return this.#find()
    checkCode('SyncGroup', response.errorCode, this.#options.name)
    if (response.errorCode !== ErrorCode.NONE) return this.#failed(response.errorCode)
    // SyncGroup was sent only once, so the coordinator must have stored the assignment during this request.
    if (leads) this.#history.stored(generation, { leader: this.#owner, before })
    this.#owned = decodeAssignment(response.assignment)
    this.#history.assigned(generation, this.#owner, this.#owned)
    this.#generation = generation
    this.counts.generations++
    this.#proceed()
  }

  /** Recovers from an error, resetting the member id or the coordinator if necessary. */
  #failed(errorCode: number | undefined): void {
    if (!this.#running) return this.#client.die()
    const isGone = errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_INSTANCE_ID
    if (isGone) this.#memberId = ''
    if (this.#client.isLost(errorCode)) return this.#client.pause(() => this.#find())
    this.#lose()
    this.#client.pause(() => this.#proceed())
  }

  #lose(): void {
    this.#generation = -1
    this.#owned = []
  }

  #step(): void {
    if (!this.#running) return
    if (this.#onLeft !== undefined) return this.#leave()
    if (this.#zombieId !== '') return this.#commitAsZombie()
    let left = this.#options.activeMember ? this.#world.random.int(100) : 100
    const isChosen = (share: number): boolean => (left -= share) < 0
    if (isChosen(STEPS.commit)) return this.#commit(this.#generation)
    if (isChosen(STEPS.read)) return this.#read()
    if (isChosen(STEPS.staleCommit)) return this.#commit(this.#generation - 1)
    if (isChosen(STEPS.strangerCommit)) return this.#commit(this.#generation, `${this.#memberId}-stranger`)
    if (this.#options.instanceId === null) {
      if (isChosen(STEPS.leave)) return this.#leave()
      if (isChosen(STEPS.crash)) return this.#crash()
    } else if (isChosen(STEPS.staticCrash)) return this.#crash()
    this.#heartbeat()
  }

  #heartbeat(): void {
    const { groupId } = this.#history
    const { instanceId: groupInstanceId } = this.#options
    const message = { groupId, generationId: this.#generation, memberId: this.#memberId, groupInstanceId }
    this.#client.ask({ api: HeartbeatApi, message }, (response) => {
      if (response !== undefined) checkCode('Heartbeat', response.errorCode, this.#options.name)
      if (response?.errorCode !== ErrorCode.NONE) return this.#failed(response?.errorCode)
      this.counts.heartbeats++
      this.#proceed()
    })
  }

  #commit(generation: number, memberId = this.#memberId): void {
    const partition = this.#owned[this.#world.random.int(Math.max(1, this.#owned.length))]
    if (partition === undefined || generation < 0) return this.#heartbeat()
    this.#committing = true
    const { instanceId } = this.#options
    const identity = { generation, memberId, instanceId, isMember: memberId === this.#memberId }
    commitOffset({ client: this.#client, history: this.#history, partition, identity }, (errorCode) => {
      this.#committing = false
      if (errorCode === ErrorCode.NONE) this.counts.commits++
      this.#afterOffsets(errorCode)
    })
  }

  /** C4: sends a commit from the previous process, which does not yet know that it has been replaced. */
  #commitAsZombie(): void {
    const zombieId = this.#zombieId
    this.#zombieId = ''
    this.#commit(this.#generation, zombieId)
  }

  #read(): void {
    const { partitions } = this.#history
    const partition = partitions[this.#world.random.int(partitions.length)]!
    readOffset({ client: this.#client, history: this.#history, partition }, (errorCode) => {
      this.counts.offsetReads++
      this.#afterOffsets(errorCode)
    })
  }

  #afterOffsets(errorCode: number | undefined): void {
    if (errorCode === ErrorCode.NONE && this.#running) this.#proceed()
    else this.#failed(errorCode)
  }

  #leave(): void {
    this.counts.leaves++
    const message = { groupId: this.#history.groupId, members: [{ memberId: this.#memberId }] }
    this.#client.ask({ api: LeaveGroupApi, message }, (response) => {
      const errorCode = response?.errorCode
      if (errorCode !== undefined) checkCode('LeaveGroup', errorCode, this.#options.name)
      if (this.#onLeft === undefined) return this.#begin()
      if (this.#client.isLost(errorCode)) return this.#failed(errorCode)
      this.stop()
      this.#onLeft()
    })
  }

  #crash(): void {
    this.counts.crashes++
    if (this.#options.instanceId !== null) this.#zombieId = this.#memberId
    this.#client.die()
    this.#begin()
  }

  /** Identifies the owner of the partitions. A static member keeps its partitions across process restarts. */
  get #owner(): string {
    return this.#options.instanceId ?? this.#memberId
  }

  #begin(): void {
    this.#memberId = ''
    this.#lose()
    this.#client.pause(() => this.#find())
  }
}
