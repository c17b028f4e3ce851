import { backoffMs, LeaderEpoch, Offset, type BrokerId, type Timer } from '@gregor/base'
import { isTiered } from '@gregor/log'
import { errorInfo } from '@gregor/protocol'
import type { LeaderMessage, PeerAddress, Push, StreamEnd } from '@gregor/rpc'
import { selectsByRack } from '../config.ts'
import type { ReplicationContext } from '../context.ts'
import { truncationPoint, type Truncation } from '../core/divergence.ts'
import { isAdding } from '../core/moves.ts'
import { DeferredTask } from '../scheduling/deferred-task.ts'
import type { IsolationWatch } from '../isr/isolation-watch.ts'
import { Liveness } from '../liveness.ts'
import type { Adoption } from '../mirror/share-history.ts'
import type { FollowStream, OpenFollowStream } from '../ports.ts'
import type { Partition } from '../partition.ts'
import { Following } from './following.ts'
import type { Intake } from './intake.ts'
import { type PurgeStep, purgeStepFor } from './purges.ts'
import { type AfterTier, truncate } from './truncate.ts'

export interface FollowerStreamHost {
  readonly context: ReplicationContext
  readonly intake: Intake
  readonly isolation: IsolationWatch
  readonly open: OpenFollowStream
  /** Returns the leader's address from the metadata, or undefined while the leader is not registered. */
  readonly address: () => PeerAddress | undefined
  readonly onBroken: (leader: BrokerId) => void
}

/** Maximum number of follow requests per message. */
const FOLLOWS_PER_MESSAGE_MAX = 1000
/** A few failed attempts are normal while a leader change spreads through the cluster. */
const FAILURES_BEFORE_WARNING = 10
/** Thousands of partitions may fail for the same reason, so each stream logs at most one warning in this period. */
const WARNING_INTERVAL_MS = 60_000

/**
 * The stream to one leader. All partitions that are replicated from that leader share the stream. If the stream closes
 * while any partition still needs it, it is reopened.
 */
export class FollowerStream {
  readonly leader: BrokerId
  readonly #host: FollowerStreamHost
  readonly #followings = new Map<number, Following>()
  readonly #byPartition = new Map<Partition, Following>()
  readonly #toFollow = new Set<Following>()
  readonly #toAcknowledge = new Set<Following>()
  readonly #toUnfollow: number[] = []
  readonly #flush: DeferredTask
  #stream: FollowStream | undefined
  #liveness: Liveness | undefined
  #reconnectTimer: Timer | undefined
  #retryTimer: Timer | undefined
  #nextWarningMs = -Infinity
  #attempts = 0
  #nextHandle = 1
  #mustSendBrokerEpoch = false
  /**
   * The leader's clock minus the local clock, as of the leader's last message. It is reset to undefined once this
   * broker has echoed that message's timestamp back to the leader.
   */
  #leaderClockOffsetMs: number | undefined
  /** The first timestamp is echoed immediately, since the leader is waiting for it. Later echoes are piggybacked. */
  #echoPhase: 'none' | 'due' | 'sent' = 'none'
  #closed = false

  constructor(host: FollowerStreamHost, leader: BrokerId) {
    this.#host = host
    this.leader = leader
    this.#flush = new DeferredTask(host.context.scheduler, () => this.#send())
  }

  get isIdle(): boolean {
    return this.#followings.size === 0
  }

  follow(partition: Partition, leaderEpoch: LeaderEpoch): void {
    const following = new Following(this.#nextHandle++, partition, leaderEpoch)
    this.#followings.set(following.handle, following)
    this.#byPartition.set(partition, following)
    this.#ask(following)
    this.connect()
  }

  unfollow(partition: Partition): void {
    const following = this.#byPartition.get(partition)
    if (following === undefined) return
    this.#byPartition.delete(partition)
    this.#followings.delete(following.handle)
    this.#toFollow.delete(following)
    this.#toAcknowledge.delete(following)
    if (following.session === 0 || this.#stream === undefined) return
    this.#toUnfollow.push(following.handle)
    this.#flush.ask()
  }

  acknowledge(partition: Partition): void {
    const following = this.#byPartition.get(partition)
    if (following?.phase !== 'following' || this.#host.intake.holds(following, () => this.acknowledge(partition)))
      return
    this.#toAcknowledge.add(following)
    // Partitions that were flushed together are acknowledged together.
    this.#flush.scheduleNow()
  }

  isFollowing(partition: Partition): boolean {
    const following = this.#byPartition.get(partition)
    return this.#stream !== undefined && following?.phase === 'following' && following.isEqual
  }

  /** Opens the stream if it is closed and the leader can be reached. */
  connect(): void {
    const { context, open, address } = this.#host
    if (this.#closed || this.isIdle || this.#stream !== undefined || this.#reconnectTimer !== undefined) return
    const where = address()
    if (where === undefined || context.self.brokerEpoch() < 0) return
    const stream = open(where)
    this.#stream = stream
    this.#mustSendBrokerEpoch = true
    this.#liveness = this.#watch(stream)
    for (const following of this.#followings.values()) this.#ask(following)
    stream.listen({
      copiesBytes: true,
      onMessage: (message) => this.#onMessage(stream, message),
      onWritable: () => this.#flush.ask(),
      onEnd: (end) => this.#onEnd(stream, end)
    })
  }

  /** Called when the leader has restarted or changed its address. In both cases, the open stream is useless. */
  reconnect(): void {
    const stream = this.#stream
    this.#attempts = 0
    this.#cancelReconnect()
    this.#forgetStream()
    stream?.close()
    this.connect()
  }

  brokerEpochChanged(): void {
    this.#mustSendBrokerEpoch = true
    this.connect()
    this.#flush.ask()
  }

  close(): void {
    this.#closed = true
    this.#cancelReconnect()
    this.#retryTimer?.cancel()
    const stream = this.#stream
    this.#forgetStream()
    stream?.close()
  }

  #forgetStream(): void {
    this.#stream = undefined
    this.#liveness?.stop()
    this.#toUnfollow.length = 0
    this.#leaderClockOffsetMs = undefined
    this.#echoPhase = 'none'
  }

  #cancelReconnect(): void {
    this.#reconnectTimer?.cancel()
    this.#reconnectTimer = undefined
  }

  #watch(stream: FollowStream): Liveness {
    const { clock, scheduler, detector, limits } = this.#host.context
    return new Liveness({
      peer: this.leader,
      peerRole: 'leader',
      detector,
      clock,
      scheduler,
      heartbeatMs: limits.heartbeatMs,
      timeoutMs: limits.streamTimeoutMs,
      sendHeartbeat: () => {
        this.#liveness?.sent()
        stream.send({ heartbeat: true, echoMicros: this.#takeEcho() }, 2)
      },
      onSilence: (silentMs) => {
        this.#onEnd(stream, { kind: 'broken', message: `silent for ${Math.round(silentMs)} ms` })
        stream.close()
      }
    })
  }

  #ask(following: Following): void {
    following.isEqual = false
    if (following.phase === 'truncating') return
    following.phase = 'wanted'
    this.#toFollow.add(following)
    this.#toAcknowledge.delete(following)
    this.#flush.ask()
  }

  #send(): void {
    while (this.#stream?.writable === true && this.#hasUpdates()) {
      const follow = takeSome(this.#toFollow, FOLLOWS_PER_MESSAGE_MAX).map((following) => following.ask())
      const acknowledge = [...this.#toAcknowledge].map((following) => following.acknowledgement())
      const unfollow = this.#toUnfollow.splice(0)
      // A 0.3.0 leader sends parts and timestamps only to a follower that asks for them.
      const takesParts = this.#mustSendBrokerEpoch
      const { config, self } = this.#host.context
      const brokerEpoch = this.#mustSendBrokerEpoch ? self.brokerEpoch() : 0
      const servesConsumers = this.#mustSendBrokerEpoch && selectsByRack(config)
      this.#mustSendBrokerEpoch = false
      this.#toAcknowledge.clear()
      this.#liveness?.sent()
      const bytes = follow.length * 80 + acknowledge.length * 24 + unfollow.length * 4 + 12
      const echoMicros = this.#takeEcho()
      this.#stream.send(
        { follow, acknowledge, unfollow, brokerEpoch, takesParts, servesConsumers, echoes: takesParts, echoMicros },
        bytes
      )
    }
  }

  /** Returns the timestamp of the leader's last message plus the time since it arrived, or 0 if no echo is due. */
  #takeEcho(): number {
    const offsetMs = this.#leaderClockOffsetMs
    if (offsetMs === undefined) return 0
    this.#leaderClockOffsetMs = undefined
    this.#echoPhase = 'sent'
    return Math.max(1, Math.round((this.#host.context.clock.monotonicMs() + offsetMs) * 1000))
  }

  #hasUpdates(): boolean {
    if (this.#echoPhase === 'due') return true
    return (
      this.#mustSendBrokerEpoch ||
      this.#toFollow.size > 0 ||
      this.#toAcknowledge.size > 0 ||
      this.#toUnfollow.length > 0
    )
  }

  #onMessage(stream: FollowStream, message: LeaderMessage): void {
    if (stream !== this.#stream) return
    this.#attempts = 0
    this.#liveness?.heard()
    if (message.isCutOff) this.#host.isolation.leaderIsCutOff()
    if (message.sentMicros > 0) this.#noteLeaderTime(message)
    for (const push of message.push) this.#onPush(push)
  }

  #noteLeaderTime({ sentMicros, roundTripMicros }: LeaderMessage): void {
    const { clock, detector } = this.#host.context
    const nowMs = clock.monotonicMs()
    this.#leaderClockOffsetMs = sentMicros / 1000 - nowMs
    if (roundTripMicros > 0) detector.measured(this.leader, roundTripMicros / 1000, nowMs)
    if (this.#echoPhase !== 'none') return
    this.#echoPhase = 'due'
    this.#flush.ask()
  }

  /** A failed push must only affect its own partition. (B17) */
  #onPush(push: Push): void {
    const following = this.#followings.get(push.handle)
    if (following?.phase !== 'following' || push.session !== following.session) return
    if (push.errorCode !== undefined && push.errorCode !== 0) {
      return this.#fail(following, errorInfo(push.errorCode).name)
    }
    if (push.leaderEpoch !== following.leaderEpoch) return
    const { partition } = following
    if (push.resetTo !== undefined) {
      const kind = push.purgedBefore === undefined ? 'reset' : 'recopy'
      return this.#truncate(following, { kind, offset: Offset(push.resetTo) })
    }
    if (push.mirrorHistory !== undefined) {
      const offset = Offset(push.logStartOffset)
      return this.#truncate(following, { kind: 'adopt-history', offset, sent: push.mirrorHistory })
    }
    if (push.afterTier !== undefined) {
      // Wait until the local metadata shows that the topic is tiered. Otherwise, the skipped tiered records would be
      // treated as deleted.
      if (!isTiered(partition.settings))
        return this.#fail(following, 'tiered storage is not yet enabled for the topic on this broker')
      return this.#truncate(following, {
        kind: 'after-tier',
        offset: Offset(push.logStartOffset),
        prefix: push.afterTier
      })
    }
    if (push.divergence !== undefined) {
      const { epoch, endOffset } = push.divergence
      const epochEnd = { epoch: LeaderEpoch(epoch), endOffset: Offset(endOffset) }
      const logStartOffset = Offset(push.logStartOffset)
      return this.#truncate(following, truncationPoint(partition.openLog, { epochEnd, logStartOffset }))
    }
    following.isEqual = true
    this.#take(following, push)
  }

  #take(following: Following, sent: Push): void {
    const { partition } = following
    this.#meter(partition, sent.records?.length ?? 0)
    const gathered = following.whole(sent)
    if (!gathered.ok) return this.#fail(following, gathered.error)
    const push = gathered.value
    if (push === undefined) return
    const step = purgeStepFor(following, push)
    if (step !== undefined) return this.#truncate(following, step)
    following.takenBytes += push.records?.length ?? 0
    following.committedEnd = push.highWatermark
    const durable = partition.durableOffset
    const log = partition.openLog
    const uncheckedFrom = Math.max(log.logEndOffset, push.checkedEnd)
    const refusal = partition.appendAsFollower(push.records, push.highWatermark, push.gapsFrom)
    if (log.logEndOffset > uncheckedFrom) log.noteUnchecked(uncheckedFrom)
    following.refused = refusal !== undefined
    if (refusal !== undefined) {
      if (partition.openLog.failure === undefined) this.#fail(following, refusal.message)
      return
    }
    following.failures = 0
    if (partition.durableOffset > durable) this.acknowledge(partition)
    partition.maybeIncrementLogStartOffset(push.logStartOffset)
    if (push.tierEndOffset > 0) partition.learnTierEndOffset(push.tierEndOffset)
  }

  #meter({ topicId, index }: Partition, bytes: number): void {
    const { meters, image, self } = this.#host.context
    meters.replicationBytesIn.inc(bytes)
    if (isAdding(image.reassignment(topicId, index), self.brokerId)) meters.reassignmentBytesIn.inc(bytes)
  }

  #truncate(following: Following, truncation: Truncation | AfterTier | Adoption | PurgeStep): void {
    following.phase = 'truncating'
    truncate(following.partition, truncation, this.#host.context).then(
      () => {
        following.phase = 'wanted'
        if (this.#followings.get(following.handle) === following) this.#ask(following)
      },
      (error: unknown) => this.#fail(following, error)
    )
  }

  #fail(following: Following, error: unknown): void {
    following.phase = 'failed'
    const { logger, clock, scheduler, limits } = this.#host.context
    const fields = {
      partition: following.partition.name,
      leader: this.leader,
      leaderEpoch: following.leaderEpoch,
      attempts: ++following.failures,
      error
    }
    const warns = following.failures >= FAILURES_BEFORE_WARNING && clock.monotonicMs() >= this.#nextWarningMs
    if (warns) this.#nextWarningMs = clock.monotonicMs() + WARNING_INTERVAL_MS
    logger[warns ? 'warn' : 'debug'](fields, 'Cannot replicate from the leader; retrying soon')
    if (this.#closed) return
    this.#retryTimer ??= scheduler.after(limits.followRetryMs, () => {
      this.#retryTimer = undefined
      for (const each of this.#followings.values()) if (each.phase === 'failed') this.#ask(each)
    })
  }

  #onEnd(stream: FollowStream, end: StreamEnd): void {
    if (stream !== this.#stream) return
    this.#forgetStream()
    const { context, onBroken } = this.#host
    if (end.kind === 'broken') {
      context.logger.debug({ leader: this.leader, reason: end.message }, 'The stream to a leader broke')
      onBroken(this.leader)
    }
    if (end.kind === 'refused') {
      context.logger.warn({ leader: this.leader, reason: end.message }, 'The leader rejected the follow request')
    }
    this.#reconnectLater()
  }

  #reconnectLater(): void {
    const { scheduler, limits } = this.#host.context
    if (this.#closed || this.isIdle) return
    const pauseMs = backoffMs(this.#attempts++, { minMs: limits.reconnectMsMin, maxMs: limits.reconnectMsMax })
    this.#reconnectTimer = scheduler.after(pauseMs, () => {
      this.#reconnectTimer = undefined
      this.connect()
    })
  }
}

function takeSome<Item>(from: Set<Item>, count: number): Item[] {
  const some: Item[] = []
  for (const item of from) {
    if (some.length === count) break
    from.delete(item)
    some.push(item)
  }
  return some
}
