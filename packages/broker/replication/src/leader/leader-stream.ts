import { BrokerEpoch, invariant, Offset, PartitionIndex, TopicId, type BrokerId } from '@gregor/base'
import type { Acknowledge, FollowerMessage, FollowPartition, PushInput, StreamEnd } from '@gregor/rpc'
import type { ReplicationContext } from '../context.ts'
import type { ContactEnd } from '../core/follower-contacts.ts'
import { RoundTrip } from '@gregor/rpc'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { IsolationWatch } from '../isr/isolation-watch.ts'
import { Liveness } from '../liveness.ts'
import { historyToSend } from '../mirror/share-history.ts'
import type { LeadStream } from '../ports.ts'
import type { Partition } from '../partition.ts'
import { admit, type Admission } from './admission.ts'
import { missesPurged, noteFollowerStart, recopyOf } from './purges.ts'
import { Pusher, type StreamLoad } from './pusher.ts'
import { restartFollower } from './restart-follower.ts'
import { PushSession } from './push-session.ts'

export interface LeaderStreamHost {
  readonly context: ReplicationContext
  readonly partitions: HostedPartitions
  readonly isolation: IsolationWatch
  /** Returns the maximum number of unacknowledged bytes per follower. */
  readonly windowBytes: () => number
  /** Called with the follower's first message. Returns false if that follower has since re-registered. */
  readonly introduce: (stream: LeaderStream) => boolean
  readonly onEnd: (stream: LeaderStream, end: StreamEnd) => void
}

/** The leader's end of a follower's stream. It handles follow requests and acks. A `Pusher` sends the records. */
export class LeaderStream {
  readonly follower: BrokerId
  readonly #host: LeaderStreamHost
  readonly #stream: LeadStream
  readonly #sessions = new Map<number, PushSession>()
  /**
   * Follow requests that are waiting for this broker's metadata to catch up. The map is keyed by partition. `#parkedAt`
   * maps each handle to its partition.
   */
  readonly #parked = new Map<string, FollowPartition>()
  readonly #parkedAt = new Map<number, string>()
  readonly #pusher: Pusher
  readonly #liveness: Liveness
  readonly #roundTrip = new RoundTrip()
  #brokerEpoch = BrokerEpoch(-1)
  #servesConsumers = false
  /** When the follower last confirmed that it was receiving this broker's messages. */
  #confirmedMs: number | undefined
  /** True if this stream has ever been the follower's current stream. */
  #isIntroduced = false
  #ended = false

  constructor(host: LeaderStreamHost, follower: BrokerId, stream: LeadStream) {
    this.follower = follower
    this.#host = host
    this.#stream = stream
    const { clock, scheduler, detector, limits } = host.context
    this.#pusher = new Pusher(
      host.context,
      {
        follower,
        roundTripMs: () => this.#roundTrip.ms,
        get writable() {
          return stream.writable
        },
        get windowBytes() {
          return host.windowBytes()
        },
        send: (push, bytes) => this.#send(push, bytes)
      },
      (session) => this.#sessionDropped(session)
    )
    this.#liveness = new Liveness({
      peer: follower,
      peerRole: 'follower',
      detector,
      clock,
      scheduler,
      heartbeatMs: limits.heartbeatMs,
      timeoutMs: limits.streamTimeoutMs,
      sendHeartbeat: () => this.#send(undefined, 2),
      onSilence: (silentMs) =>
        this.#break(`follower ${follower} has been silent for ${Math.round(silentMs)} ms`, 'silence')
    })
    stream.listen({
      onMessage: (message) => this.#onMessage(message),
      onWritable: () => this.#pusher.pump(),
      onEnd: (end) => this.#onEnd(end, end.kind === 'closed' ? 'closed' : 'reset')
    })
  }

  /** The follower's broker epoch, or -1 before its first message. */
  get brokerEpoch(): BrokerEpoch {
    return this.#brokerEpoch
  }

  get ended(): boolean {
    return this.#ended
  }

  get load(): StreamLoad {
    return this.#pusher.load
  }

  /** Called when this broker's role for the partition changes. Responds to the waiting follow request, if any. */
  roleChanged(partition: Partition): void {
    const parked = this.#parked.get(keyOf(partition.topicId, partition.index))
    if (parked !== undefined) this.#follow(parked)
  }

  close(): void {
    this.#stream.close()
    this.#onEnd({ kind: 'closed', message: 'this broker closed the stream' }, 'closed')
  }

  #onMessage(message: FollowerMessage): void {
    if (this.#ended) return
    this.#liveness.heard()
    if (message.brokerEpoch > 0) {
      this.#brokerEpoch = BrokerEpoch(message.brokerEpoch)
      this.#servesConsumers = message.servesConsumers
    }
    if (this.#brokerEpoch < 0) return this.#break(`follower ${this.follower} did not send its broker epoch`)
    if (message.brokerEpoch > 0 && !this.#host.introduce(this)) return this.close()
    // The follower counts as connected only once it has echoed a timestamp, so send one right away.
    if (!this.#isIntroduced) this.#send(undefined, 2)
    this.#isIntroduced = true
    if (message.brokerEpoch > 0) this.#updateBrokerEpochs()
    if (message.echoMicros !== 0) this.#noteEcho(message.echoMicros)
    for (const handle of message.unfollow) this.#unfollow(handle)
    for (const request of message.follow) this.#follow(request)
    for (const acknowledge of message.acknowledge) if (!this.#ended) this.#acknowledge(acknowledge)
  }

  /** A follower that registers again keeps its stream. It can join an ISR only with its current epoch (KIP-903). */
  #updateBrokerEpochs(): void {
    for (const { partition } of this.#sessions.values()) {
      const progress = partition.leader?.follower(this.follower)
      if (progress === undefined || progress.brokerEpoch === this.#brokerEpoch) continue
      progress.brokerEpoch = this.#brokerEpoch
      partition.followerProgressed(this.follower)
    }
  }

  #noteEcho(echoMicros: number): void {
    const { clock, contacts, detector } = this.#host.context
    const nowMs = clock.monotonicMs()
    this.#roundTrip.note(nowMs - echoMicros / 1000, nowMs)
    detector.measured(this.follower, this.#roundTrip.ms, nowMs)
    const isFirst = this.#confirmedMs === undefined
    this.#confirmedMs = nowMs
    if (!isFirst) return
    contacts.confirm(this.follower)
    for (const { partition } of this.#sessions.values()) partition.followerProgressed(this.follower)
  }

  #follow(request: FollowPartition): void {
    this.#unfollow(request.handle)
    const partition = this.#host.partitions.get(TopicId(request.topicId), PartitionIndex(request.partition))
    const admission = admit(partition, request, this.follower)
    if (admission.kind === 'parked') return this.#park(request)
    invariant(partition !== undefined, 'a partition must be known before it is admitted or rejected', { request })
    if (admission.kind !== 'admitted') return this.#decline(partition, request, admission)
    noteFollowerStart(partition, { ...request, brokerId: this.follower, brokerEpoch: this.#brokerEpoch })
    if (missesPurged(partition, this.follower, admission.nextOffset))
      this.#decline(partition, request, { kind: 'recopy' })
    else this.#begin(partition, request, admission)
  }

  #begin(
    partition: Partition,
    request: FollowPartition,
    { leader, nextOffset }: Extract<Admission, { kind: 'admitted' }>
  ): void {
    partition.sessions.get(this.follower)?.end()
    const { handle, session: number } = request
    const { leaderEpoch } = leader
    const session = new PushSession({
      handle,
      session: number,
      partition,
      leaderEpoch,
      nextOffset,
      owner: this.#pusher
    })
    this.#sessions.set(handle, session)
    partition.sessions.set(this.follower, session)
    leader.follower(this.follower)?.attach({
      brokerEpoch: this.#brokerEpoch,
      flushedOffset: Offset(Math.min(request.flushedOffset, request.logEndOffset)),
      logStartOffset: Offset(request.logStartOffset),
      lacksRoom: request.lacksRoom,
      servesConsumers: this.#servesConsumers,
      logEndOffset: partition.openLog.logEndOffset,
      nowMs: this.#host.context.clock.monotonicMs()
    })
    session.wake()
    partition.followerProgressed(this.follower)
    if (request.lacksRoom) partition.followerIsLowOnSpace()
  }

  #decline(
    partition: Partition,
    request: FollowPartition,
    verdict: Exclude<Admission, { kind: 'admitted' | 'parked' }> | { readonly kind: 'recopy' }
  ): void {
    const { log } = partition
    const { handle, session } = request
    const place = { highWatermark: log?.highWatermark ?? 0, logStartOffset: log?.logStartOffset ?? 0 }
    const push = { handle, session, leaderEpoch: partition.state.leaderEpoch, ...place }
    if (verdict.kind === 'diverged') this.#pusher.say({ ...push, divergence: verdict.divergence })
    else if (verdict.kind === 'other-history')
      this.#pusher.say({ ...push, mirrorHistory: historyToSend(partition.openLog) })
    else if (verdict.kind === 'recopy') this.#pusher.say({ ...push, ...recopyOf(partition.openLog) })
    else if (verdict.kind === 'reset')
      restartFollower(partition.openLog, (restart) => this.#pusher.say({ ...push, ...restart }))
    else {
      this.#pusher.say({ ...push, errorCode: verdict.errorCode })
      partition.followerRejected({ ...request, brokerId: this.follower, brokerEpoch: this.#brokerEpoch })
    }
  }

  #acknowledge(acknowledge: Acknowledge): void {
    const { handle, session: number, flushedOffset, logStartOffset } = acknowledge
    const session = this.#sessions.get(handle)
    if (session === undefined) return this.#acknowledgeParked(acknowledge)
    // The acknowledgement belongs to an earlier session or leader epoch.
    if (session.session !== number) return
    if (flushedOffset > session.nextOffset) {
      const { name } = session.partition
      return this.#break(
        `follower ${this.follower} acknowledged offset ${flushedOffset} of ${name}, but the leader has only sent records up to ${session.nextOffset}`
      )
    }
    const { partition } = session
    const { leader } = partition
    invariant(leader?.leaderEpoch === session.leaderEpoch, 'a push session must end when its leadership ends', {
      partition: partition.name
    })
    const nowMs = this.#host.context.clock.monotonicMs()
    this.#pusher.acknowledged(session, Offset(flushedOffset), nowMs)
    const follower = leader.follower(this.follower)
    if (follower === undefined) return
    session.isAwaited = acknowledge.awaitsHighWatermark
    const moved = follower.acknowledge(Offset(flushedOffset), partition.openLog.logEndOffset, nowMs)
    if (follower.acknowledgeLogStart(Offset(logStartOffset)) || moved)
      partition.followerProgressed(this.follower, session.pushMs)
    if (session.isAwaited) session.wakeForHighWatermark()
    follower.lacksRoom = acknowledge.lacksRoom
    if (follower.lacksRoom) partition.followerIsLowOnSpace()
  }

  #unfollow(handle: number): void {
    this.#sessions.get(handle)?.end()
    const parked = this.#parkedAt.get(handle)
    if (parked === undefined) return
    this.#parkedAt.delete(handle)
    this.#parked.delete(parked)
  }

  #park(request: FollowPartition): void {
    const key = keyOf(request.topicId, request.partition)
    const other = this.#parked.get(key)
    if (other !== undefined) this.#parkedAt.delete(other.handle)
    this.#parked.set(key, request)
    this.#parkedAt.set(request.handle, key)
  }

  /**
   * Updates a follow request that is still waiting. This is necessary because the follower reports each new flushed
   * offset or start offset only once.
   */
  #acknowledgeParked({ handle, session, flushedOffset, logStartOffset }: Acknowledge): void {
    const key = this.#parkedAt.get(handle)
    const request = key === undefined ? undefined : this.#parked.get(key)
    if (key === undefined || request?.session !== session) return
    this.#parked.set(key, { ...request, flushedOffset, logStartOffset })
  }

  #sessionDropped(session: PushSession): void {
    if (this.#sessions.get(session.handle) === session) this.#sessions.delete(session.handle)
    const { partition } = session
    if (partition.sessions.get(this.follower) !== session) return
    partition.sessions.delete(this.follower)
    if (partition.leader?.leaderEpoch === session.leaderEpoch)
      partition.leader.follower(this.follower)?.detach(this.#host.context.clock.monotonicMs())
    partition.watchAbsentFollowers()
  }

  #send(push: readonly PushInput[] | undefined, bytes: number): void {
    if (this.#ended) return
    this.#liveness.sent()
    const sentMicros = Math.max(1, Math.round(this.#host.context.clock.monotonicMs() * 1000))
    const isCutOff = this.#host.isolation.asLeader === 'cut-off'
    const roundTripMicros = Math.round(this.#roundTrip.ms * 1000)
    this.#stream.send({ push: push ?? [], heartbeat: push === undefined, sentMicros, isCutOff, roundTripMicros }, bytes)
  }

  #break(message: string, cause: ContactEnd['cause'] = 'closed'): void {
    if (this.#ended) return
    this.#onEnd({ kind: 'broken', message }, cause)
    this.#stream.close()
  }

  #onEnd(end: StreamEnd, cause: ContactEnd['cause']): void {
    if (this.#ended) return
    this.#ended = true
    this.#liveness.stop()
    const { contacts, clock } = this.#host.context
    if (this.#isIntroduced)
      contacts.end(this.follower, { confirmedMs: this.#confirmedMs, cause, nowMs: clock.monotonicMs() })
    for (const session of this.#sessions.values()) session.end()
    this.#pusher.close()
    this.#host.onEnd(this, end)
  }
}

function keyOf(topicId: string, partition: number): string {
  return `${topicId}:${partition}`
}
