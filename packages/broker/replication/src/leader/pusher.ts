import type { BrokerId, Offset } from '@gregor/base'
import { OffsetOutOfRangeError } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { PushInput } from '@gregor/rpc'
import type { ReplicationContext } from '../context.ts'
import { isAdding } from '../core/moves.ts'
import type { WindowBytes } from '../core/push-window.ts'
import { DeferredTask } from '../scheduling/deferred-task.ts'
import { isThrottled } from '../throttle/replication-throttles.ts'
import { CatchUpLimiter } from './catch-up-limiter.ts'
import { missesPurged, recopyOf } from './purges.ts'
import { PushParts } from './push-parts.ts'
import type { PushSession, SessionOwner } from './push-session.ts'
import { type HeldRead, readBehind } from './read-behind.ts'
import { restartFollower } from './restart-follower.ts'

/**
 * A push that stays unacknowledged for this long no longer counts against the window. The follower may have a hung log
 * dir or may be throttling some partitions. In both cases, its other partitions must not be blocked.
 */
const OVERDUE_MS = 1000

/**
 * A file read stops at the end of its segment. As long as fewer than this many bytes are in flight, the leader starts
 * the next read without waiting for an acknowledgement. Otherwise a follower might never catch up on a log that rolls a
 * small segment with every flush.
 */
const CATCH_UP_BYTES_MIN = 65_536

const PUSH_OVERHEAD_BYTES = 48

/** The catch-up state of one log dir: the sessions that need a file read, and the number of reads in progress. */
interface CatchUp {
  readonly sessions: Set<PushSession>
  reads: number
}

export interface StreamLoad {
  readonly windowBytes: number
  readonly catchingUp: number
}

export interface PusherStream {
  readonly follower: BrokerId
  readonly writable: boolean
  readonly windowBytes: number
  /** Returns the network round-trip time to the follower, or 0 if unknown. */
  readonly roundTripMs: () => number
  send(pushes: readonly PushInput[], bytes: number): void
}

/**
 * Decides what to send next to one follower, across all partitions that the follower replicates from this broker. New
 * records are sent first, directly from the buffers in which they were appended. Partitions that are catching up from
 * files are throttled and limited to half of the window, so that they never delay in-sync partitions.
 *
 * A push that exceeds `messageBytesMax` is sent in parts, one per event-loop iteration, interleaved with the pushes of
 * other partitions. Such a push counts against the window once its first part is sent, but it takes up at most half of
 * the window. The other half stays free for other partitions, which would otherwise have to wait until the follower had
 * flushed the entire large push. Invariant: the window has space for one large push plus small ones, and two large
 * pushes fill it.
 */
export class Pusher implements SessionOwner {
  readonly #context: ReplicationContext
  readonly #stream: PusherStream
  readonly #onDropped: (session: PushSession) => void
  /** Sessions with something to send, in the order in which they are served. */
  readonly #dirty = new Set<PushSession>()
  /** Keyed by log dir, so that one hung log dir does not block the others. */
  readonly #catchingUp = new Map<string, CatchUp>()
  readonly #inFlight = new Set<PushSession>()
  /** Sessions that are sending a push in parts. They bypass the window, because parts are not acknowledged. */
  readonly #inParts = new Set<PushSession>()
  /** Sessions that only have a new high watermark to send. They wait for records that can carry the update. */
  readonly #lingering = new Set<PushSession>()
  /** Sessions that have to wait because too little time has passed since their previous push. */
  readonly #spaced = new Set<PushSession>()
  readonly #limiter: CatchUpLimiter
  readonly #pump: DeferredTask
  #lingerArmed = false
  #spacingArmed = false
  #awaitsOverdue = false
  #windowBytes = 0
  #catchUpBytes = 0
  #lastPushBytes = 0
  #outgoing: PushInput[] = []
  #outgoingBytes = 0
  #closed = false

  constructor(context: ReplicationContext, stream: PusherStream, onDropped: (session: PushSession) => void) {
    this.#context = context
    this.#stream = stream
    this.#onDropped = onDropped
    this.#pump = new DeferredTask(context.scheduler, () => this.pump())
    this.#limiter = new CatchUpLimiter(context, stream.follower, (session) => {
      this.#dirty.add(session)
      this.pump()
    })
  }

  /**
   * Small writes go to an idle follower at once. Other records wait for the end of the event-loop iteration, so that
   * pipelined requests that arrive in separate socket reads share one push and one flush.
   */
  wake(session: PushSession): void {
    this.#dirty.add(session)
    const isSmall = this.#lastPushBytes < this.#context.limits.pipelinedPushBytes
    if (isSmall && this.#inFlight.size === 0) this.#pump.scheduleNow()
    else this.#pump.ask()
  }

  wakeForHighWatermark(session: PushSession): void {
    if (session.isAwaited) return this.wake(session)
    if (this.#dirty.has(session)) return
    this.#lingering.add(session)
    if (this.#lingerArmed) return
    this.#lingerArmed = true
    this.#context.scheduler.after(this.#context.limits.highWatermarkLingerMs, () => this.#endLinger())
  }

  dropped(session: PushSession): void {
    session.ended = true
    this.#dirty.delete(session)
    this.#catchUpOf(session).sessions.delete(session)
    this.#lingering.delete(session)
    this.#spaced.delete(session)
    this.#inParts.delete(session)
    this.#inFlight.delete(session)
    this.#limiter.dropped(session)
    session.parts?.giveUp()
    this.#release(session.window.clear())
    this.#onDropped(session)
  }

  acknowledged(session: PushSession, flushedOffset: Offset, nowMs: number): void {
    const { pushes, oldestSentMs = nowMs } = session.window
    this.#release(session.window.acknowledge(flushedOffset))
    if (session.window.pushes < pushes)
      session.notePushTime(this.#isPacedByFollower(session) ? 0 : nowMs - oldestSentMs)
    if (session.window.pushes === 0) this.#inFlight.delete(session)
    if (!session.held) return
    if (session.window.pushes >= this.#pushesAheadMax(session) && !this.#mayOverlap(session)) return
    session.held = false
    this.wake(session)
  }

  /** The number of unacknowledged bytes, and the number of partitions whose next records have to be read from files. */
  get load(): StreamLoad {
    let catchingUp = 0
    for (const { sessions, reads } of this.#catchingUp.values()) catchingUp += sessions.size + reads
    return { windowBytes: this.#windowBytes, catchingUp }
  }

  /** Sends a push that contains no records. It stays in order with the other pushes. */
  say(push: PushInput): void {
    this.#emit(push, 0)
    this.#pump.ask()
  }

  close(): void {
    this.#closed = true
    this.#dirty.clear()
    this.#catchingUp.clear()
    this.#lingering.clear()
    this.#spaced.clear()
    this.#inParts.clear()
    this.#inFlight.clear()
    this.#limiter.close()
  }

  /** Sends as much as the window and the stream allow. */
  pump(): void {
    if (this.#closed) return
    this.#sendParts()
    for (const session of this.#dirty) {
      if (!this.#hasWindowSpace()) break
      this.#dirty.delete(session)
      this.#pushNext(session)
    }
    this.#flush()
    this.#readFiles()
    const { windowBytes } = this.#stream
    if (this.#windowBytes >= windowBytes || this.#catchUpBytes >= windowBytes / 2) this.#awaitOverdue()
    if (this.#inParts.size > 0 && this.#stream.writable) this.#pump.ask()
  }

  /** Schedules a check for overdue pushes. Called when the window is full or catch-up traffic has used up its half. */
  #awaitOverdue(): void {
    if (this.#awaitsOverdue) return
    this.#awaitsOverdue = true
    const { clock, scheduler } = this.#context
    scheduler.after(OVERDUE_MS, () => {
      this.#awaitsOverdue = false
      const beforeMs = clock.monotonicMs() - OVERDUE_MS / 2
      for (const session of this.#inFlight) this.#release(session.window.discount(beforeMs))
      this.pump()
    })
  }

  /** If a session has more data to send, it moves to the back of the queue. */
  #pushNext(session: PushSession): void {
    if (session.ended || session.reading || session.parts !== undefined || !session.behind) return
    const log = session.partition.openLog
    if (session.nextOffset < log.localStartOffset) return this.#reset(session)
    if (this.#recopies(session)) return
    if (session.nextOffset === log.logEndOffset) return this.#emit(session.push({}), 0)
    if (session.window.pushes >= this.#context.limits.pushesAheadMax && this.#holds(session)) return
    const maxBytes = this.#limiter.admit(session, this.#readBytesMax())
    if (maxBytes === 0) return
    const enoughBytes = this.#enoughBytes(session)
    const read = log.readCached(session.nextOffset, {
      maxBytes,
      upTo: log.logEndOffset,
      minOneBatch: true,
      enoughBytes
    })
    if (read === undefined) return void this.#catchUpOf(session).sessions.add(session)
    this.#limiter.sent(session, read.records.length)
    this.#pushRecords(session, read, false)
  }

  /**
   * Whether a session that has pushes in flight must wait. Pushes to a high-latency follower are spread out over the
   * round trip. If they were sent in a burst, later records would have to wait for the first acknowledgement.
   */
  #holds(session: PushSession): boolean {
    const { clock, scheduler, limits } = this.#context
    const { catchUp, total } = session.window.bytes
    if (this.#mayOverlap(session)) return false
    if (catchUp > 0 && total < Math.min(CATCH_UP_BYTES_MIN, this.#readBytesMax()) && !this.#isPacedByFollower(session))
      return false
    if (session.window.pushes >= this.#pushesAheadMax(session)) {
      session.held = true
      return true
    }
    const waitMs = session.window.newestSentMs! + limits.pushSpacingMs - clock.monotonicMs()
    if (waitMs < 1) return false
    this.#spaced.add(session)
    if (!this.#spacingArmed) scheduler.after(Math.ceil(waitMs), () => this.#endSpacing())
    this.#spacingArmed = true
    return true
  }

  /** Whether the in-flight pushes are so large that the next push should be sent before they are acknowledged. */
  #mayOverlap(session: PushSession): boolean {
    const { pipelinedPushBytes, largePushBytes, largePushesAheadMax } = this.#context.limits
    const { pushes, bytes } = session.window
    const bytesMin = this.#isDistant() ? largePushBytes : pipelinedPushBytes
    const areLarge = bytes.catchUp === 0 && bytes.total >= pushes * bytesMin
    return areLarge && pushes < largePushesAheadMax && !this.#isPacedByFollower(session)
  }

  /** A push may be cut short to avoid a buffer copy, unless the number of pushes limits the follower's throughput. */
  #enoughBytes(session: PushSession): number {
    return this.#isDistant() || this.#isPacedByFollower(session) ? Infinity : this.#context.limits.largePushBytes
  }

  #isDistant(): boolean {
    return this.#stream.roundTripMs() >= this.#context.limits.pushSpacingMs
  }

  #endSpacing(): void {
    this.#spacingArmed = false
    for (const session of this.#spaced) this.#dirty.add(session)
    this.#spaced.clear()
    this.pump()
  }

  #pushesAheadMax(session: PushSession): number {
    const { pushesAheadMax, pushSpacingMs } = this.#context.limits
    const forDistance = Math.floor(this.#stream.roundTripMs() / pushSpacingMs)
    return forDistance === 0 || this.#isPacedByFollower(session) ? pushesAheadMax : pushesAheadMax + forDistance
  }

  /** A follower throttles replication by delaying its acks. This works only if few pushes are in flight (KIP-73). */
  #isPacedByFollower({ partition: { leader, settings, index } }: PushSession): boolean {
    const { follower } = this.#stream
    const throttled = settings['follower.replication.throttled.replicas']
    return leader?.waitsFor(follower) === false && isThrottled(throttled, index, follower)
  }

  #pushRecords(session: PushSession, { records, nextOffset, lease, release }: HeldRead, catchUp: boolean): void {
    if (records.length === 0) return release?.()
    session.readOffset = session.nextOffset
    session.nextOffset = nextOffset
    const countedBytes = Math.min(records.length, this.#stream.windowBytes / 2)
    session.window.sent(nextOffset, countedBytes, catchUp, this.#context.clock.monotonicMs(), lease)
    this.#inFlight.add(session)
    this.#lastPushBytes = records.length
    this.#windowBytes += countedBytes
    if (catchUp) this.#catchUpBytes += countedBytes
    this.#meter(session, records.length)
    if (records.length > this.#context.limits.messageBytesMax) {
      session.parts = new PushParts(records, release)
      this.#inParts.add(session)
      this.#pump.ask()
    } else {
      this.#emit(session.push({ records }), records.length)
      release?.()
    }
    if (session.nextOffset < session.partition.openLog.logEndOffset) this.#dirty.add(session)
  }

  #meter({ partition }: PushSession, bytes: number): void {
    const { meters, image } = this.#context
    meters.replicationBytesOut.inc(bytes)
    const move = image.reassignment(partition.topicId, partition.index)
    if (isAdding(move, this.#stream.follower)) meters.reassignmentBytesOut.inc(bytes)
  }

  #sendParts(): void {
    for (const session of this.#inParts) {
      if (!this.#stream.writable) return
      const part = session.parts!.next(this.#context.limits.messageBytesMax)
      this.#emit(session.push(part), part.records.length)
      if (!session.parts!.over) continue
      this.#inParts.delete(session)
      session.parts = undefined
      if (session.behind) this.#dirty.add(session)
    }
  }

  /** Makes the follower restart its log, because retention has deleted the next records that the follower needs. */
  #reset(session: PushSession): void {
    const push = session.push({})
    restartFollower(session.partition.openLog, (restart) => this.say({ ...push, ...restart }))
    this.dropped(session)
  }

  /** Makes the follower start over if compaction has overtaken it. Returns true if that has ended the session. */
  #recopies(session: PushSession): boolean {
    if (!missesPurged(session.partition, this.#stream.follower, session.nextOffset)) return false
    this.say({ ...session.push({}), ...recopyOf(session.partition.openLog) })
    this.dropped(session)
    return true
  }

  #readFiles(): void {
    const { catchUpReadsMax } = this.#context.limits
    for (const catchUp of this.#catchingUp.values()) {
      for (const session of catchUp.sessions) {
        if (this.#catchUpBytes >= this.#stream.windowBytes / 2 || !this.#stream.writable) return
        if (catchUp.reads >= catchUpReadsMax) break
        catchUp.sessions.delete(session)
        const maxBytes = this.#limiter.admit(session, this.#readBytesMax())
        if (maxBytes > 0) this.#readFile(session, maxBytes)
      }
    }
  }

  #catchUpOf({ dir }: PushSession): CatchUp {
    let catchUp = this.#catchingUp.get(dir)
    if (catchUp === undefined) this.#catchingUp.set(dir, (catchUp = { sessions: new Set(), reads: 0 }))
    return catchUp
  }

  #hasToRead(): boolean {
    for (const { sessions } of this.#catchingUp.values()) if (sessions.size > 0) return true
    return false
  }

  #readFile(session: PushSession, maxBytes: number): void {
    const log = session.partition.openLog
    const from = session.nextOffset
    session.reading = true
    this.#catchUpOf(session).reads++
    const { largeReads } = this.#context
    const sent = this.#limiter.reserve(session, maxBytes)
    readBehind(log, from, { maxBytes, largeReads }).then(
      (read) => {
        this.#endRead(session)
        sent(read.records.length)
        if (session.ended || this.#closed || this.#recopies(session)) return read.release?.()
        this.#pushRecords(session, read, true)
        this.pump()
      },
      (error: unknown) => {
        this.#endRead(session)
        sent(0)
        if (session.ended || this.#closed) return
        // The log start offset has moved past this offset, so the next push resets the follower.
        if (error instanceof OffsetOutOfRangeError && from < log.localStartOffset) return this.wake(session)
        this.#context.logger.error(
          { partition: session.partition.name, offset: from, error },
          'Cannot read records for a follower'
        )
        this.#emit(session.push({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR }), 0)
        this.dropped(session)
        this.#flush()
      }
    )
  }

  #endRead(session: PushSession): void {
    session.reading = false
    this.#catchUpOf(session).reads--
    // Other partitions may be waiting for this read, even if its own session has ended.
    if (this.#hasToRead()) this.#pump.ask()
  }

  /** The maximum number of bytes to read for one push. The first batch may exceed this limit. */
  #readBytesMax(): number {
    return Math.min(this.#context.config['replica.fetch.max.bytes'], this.#stream.windowBytes)
  }

  #hasWindowSpace(): boolean {
    return this.#stream.writable && this.#windowBytes < this.#stream.windowBytes
  }

  #release({ total, catchUp }: WindowBytes): void {
    this.#windowBytes -= total
    this.#catchUpBytes -= catchUp
    if (total > 0 && (this.#dirty.size > 0 || this.#hasToRead())) this.#pump.ask()
  }

  #emit(push: PushInput, bytes: number): void {
    if (this.#outgoingBytes + bytes > this.#context.limits.messageBytesMax) this.#flush()
    this.#outgoing.push(push)
    this.#outgoingBytes += bytes + PUSH_OVERHEAD_BYTES
  }

  #flush(): void {
    if (this.#outgoing.length === 0) return
    const pushes = this.#outgoing
    const bytes = this.#outgoingBytes
    this.#outgoing = []
    this.#outgoingBytes = 0
    this.#stream.send(pushes, bytes)
  }

  #endLinger(): void {
    this.#lingerArmed = false
    for (const session of this.#lingering) this.#dirty.add(session)
    this.#lingering.clear()
    this.pump()
  }
}
