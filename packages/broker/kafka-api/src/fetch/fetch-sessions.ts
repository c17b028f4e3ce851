import { err, ok, type Result } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { FetchOutcome } from '@gregor/replication'

export interface FetchPartition {
  /** The topic name or id, depending on the request version. */
  readonly topic: string
  readonly partition: number
  readonly fetchOffset: number
  readonly maxBytes: number
  readonly currentLeaderEpoch: number
  readonly lastFetchedEpoch: number
}

/** The fields of a partition's outcome that determine whether the partition appears in an incremental response. */
export type PartitionOutcome = Pick<
  FetchOutcome,
  'errorCode' | 'highWatermark' | 'logStartOffset' | 'records' | 'divergingEpoch' | 'preferredReplica'
>

export interface SessionRequest {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly usesTopicIds: boolean
  readonly principal: string
  readonly partitions: readonly FetchPartition[]
  readonly forgotten: readonly { readonly topic: string; readonly partition: number }[]
}

/** The current time and a source of random ids. They are passed in to keep sessions deterministic. */
export interface Now {
  readonly nowMs: number
  /** A random number from 1 to 2^31 - 1. */
  readonly newId: () => number
}

/** A fetch request after its session has been looked up. */
export interface FetchContext {
  readonly partitions: readonly FetchPartition[]
  /** Called once, with an outcome per partition. Returns the response's session id and the partitions to include. */
  finish(outcomes: readonly PartitionOutcome[], now: Now): Result<SessionResponse, number>
  /** Called instead of `finish` for an empty response. Returns the session id. */
  skip(): Result<number, number>
}

interface SessionResponse {
  readonly sessionId: number
  /** The partitions that the response includes, as indexes into the context's partition list. */
  readonly included: readonly number[]
}

/** The epoch of a sessionless request. If such a request names a session, that session is closed. */
const FINAL_EPOCH = -1

/** The epoch of a full request that creates a session. */
const INITIAL_EPOCH = 0

/** A session is not evicted in favor of a new one until it has been idle for this long. */
const EVICTION_IDLE_MS = 120_000

/** The maximum number of partitions per session. No session is created for a client that fetches more partitions. */
const SESSION_PARTITIONS_MAX = 100_000

/** No topic has a longer name. A session would keep a copy of the name for each partition. */
const TOPIC_LENGTH_MAX = 249

const NO_SESSION = 0

/** Holds up to `slots` incremental fetch sessions (KIP-227), with up to `partitionsMax` partitions in total. The least recently used session is evicted first. */
export class FetchSessionCache {
  private readonly slots: number
  private readonly partitionsMax: number
  /** Ordered from least to most recently used. */
  private readonly sessions = new Map<number, FetchSession>()
  private evicted = 0

  constructor(slots: number, partitionsMax = Infinity) {
    this.partitionsMax = partitionsMax
    this.slots = slots
  }

  get evictionCount(): number {
    return this.evicted
  }

  get sessionCount(): number {
    return this.sessions.size
  }

  get partitionCount(): number {
    let count = 0
    for (const { size } of this.sessions.values()) count += size
    return count
  }

  /** On failure, returns the top-level error code for the response. */
  begin(request: SessionRequest, now: Now): Result<FetchContext, number> {
    const { sessionId, sessionEpoch } = request
    if (sessionEpoch === FINAL_EPOCH || sessionEpoch === INITIAL_EPOCH) {
      this.end(sessionId, request.principal)
      return ok(this.fullContext(request))
    }
    const session = this.sessions.get(sessionId)
    if (session === undefined || session.principal !== request.principal) {
      return err(ErrorCode.FETCH_SESSION_ID_NOT_FOUND)
    }
    if (session.epoch !== sessionEpoch) return err(ErrorCode.INVALID_FETCH_SESSION_EPOCH)
    if (session.usesTopicIds !== request.usesTopicIds) return err(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR)
    return this.continueSession(session, request, now)
  }

  private end(sessionId: number, principal: string): void {
    if (this.sessions.get(sessionId)?.principal === principal) this.sessions.delete(sessionId)
  }

  private fullContext(request: SessionRequest): FetchContext {
    const { partitions } = request
    return {
      partitions,
      finish: (outcomes, now) => {
        const session = request.sessionEpoch === INITIAL_EPOCH ? this.create(request, now) : undefined
        outcomes.forEach((outcome, index) => session?.respond(session.find(partitions[index]!)!, outcome))
        return ok({ sessionId: session?.id ?? NO_SESSION, included: partitions.map((_partition, index) => index) })
      },
      skip: () => ok(NO_SESSION)
    }
  }

  private continueSession(session: FetchSession, request: SessionRequest, now: Now): Result<FetchContext, number> {
    const sizeBefore = session.size
    session.update(request.partitions)
    session.forget(request.forgotten)
    this.touch(session, now.nowMs)
    // Close the session if it is empty or has too many partitions. The client then continues without a session.
    const isTooLarge =
      session.size > SESSION_PARTITIONS_MAX ||
      hasOverlongName(request) ||
      (session.size > sizeBefore && this.partitionCount > this.partitionsMax)
    if (session.size === 0 || isTooLarge) this.sessions.delete(session.id)
    if (isTooLarge) return err(ErrorCode.FETCH_SESSION_ID_NOT_FOUND)
    session.epoch = nextEpoch(session.epoch)
    return ok(this.incrementalContext(session))
  }

  private incrementalContext(session: FetchSession): FetchContext {
    const { partitions, epoch } = session
    return {
      partitions: partitions.map(({ requested }) => requested),
      finish: (outcomes) => {
        // A later request in the same session completed first. The session state now reflects that request's response.
        if (session.epoch !== epoch) return err(ErrorCode.INVALID_FETCH_SESSION_EPOCH)
        const all = partitions.map((_partition, index) => index)
        const included = all.filter((index) => session.respond(partitions[index]!, outcomes[index]!))
        return ok({ sessionId: partitions.length === 0 ? NO_SESSION : session.id, included })
      },
      skip: () => (session.epoch === epoch ? ok(session.id) : err(ErrorCode.INVALID_FETCH_SESSION_EPOCH))
    }
  }

  /** Creates a session if a slot is free or can be freed. */
  private create(request: SessionRequest, { nowMs, newId }: Now): FetchSession | undefined {
    const { partitions, usesTopicIds, principal } = request
    if (partitions.length === 0 || partitions.length > SESSION_PARTITIONS_MAX) return undefined
    if (hasOverlongName(request) || !this.evictToFit(partitions.length, nowMs)) return undefined
    let id = newId()
    while (this.sessions.has(id)) id = newId()
    const session = new FetchSession({ id, usesTopicIds, principal, nowMs })
    session.update(partitions)
    this.sessions.set(id, session)
    return session
  }

  private evictToFit(partitions: number, nowMs: number): boolean {
    while (this.sessions.size >= this.slots || this.partitionCount + partitions > this.partitionsMax) {
      const [oldest] = this.sessions.values()
      if (oldest === undefined || nowMs - oldest.lastUsedMs < EVICTION_IDLE_MS) return false
      this.sessions.delete(oldest.id)
      this.evicted++
    }
    return true
  }

  private touch(session: FetchSession, nowMs: number): void {
    session.lastUsedMs = nowMs
    this.sessions.delete(session.id)
    this.sessions.set(session.id, session)
  }
}

/** A partition in a session, with the offsets that were last sent to the client. */
interface CachedPartition {
  requested: FetchPartition
  highWatermark: number
  logStartOffset: number
}

const keyOf = ({ topic, partition }: { readonly topic: string; readonly partition: number }): string =>
  `${topic}-${partition}`

const hasOverlongName = ({ partitions }: SessionRequest): boolean =>
  partitions.some(({ topic }) => topic.length > TOPIC_LENGTH_MAX)

/** The epoch wraps around to 1, because 0 is reserved for the first request (KIP-227). */
function nextEpoch(epoch: number): number {
  return epoch === 0x7fffffff ? 1 : epoch + 1
}

/** Remembers a client's partitions, so that requests and responses need to list only the changes (KIP-227). */
class FetchSession {
  readonly id: number
  readonly usesTopicIds: boolean
  /** Only this principal may use the session. */
  readonly principal: string
  /** The epoch that the next request must have. */
  epoch = 1
  lastUsedMs: number
  /** Partitions are read in this order. A partition moves to the end after it returns data, to prevent starvation. */
  private readonly cached = new Map<string, CachedPartition>()

  constructor(options: { id: number; usesTopicIds: boolean; principal: string; nowMs: number }) {
    this.id = options.id
    this.usesTopicIds = options.usesTopicIds
    this.principal = options.principal
    this.lastUsedMs = options.nowMs
  }

  get size(): number {
    return this.cached.size
  }

  get partitions(): CachedPartition[] {
    return [...this.cached.values()]
  }

  find(requested: FetchPartition): CachedPartition | undefined {
    return this.cached.get(keyOf(requested))
  }

  update(partitions: readonly FetchPartition[]): void {
    for (const requested of partitions) {
      const known = this.find(requested)
      if (known === undefined) {
        this.cached.set(keyOf(requested), { requested, highWatermark: -1, logStartOffset: -1 })
      } else known.requested = requested
    }
  }

  forget(partitions: readonly { readonly topic: string; readonly partition: number }[]): void {
    for (const partition of partitions) this.cached.delete(keyOf(partition))
  }

  /** Returns true if the response must include the partition. Also remembers what is sent to the client. */
  respond(partition: CachedPartition, outcome: PartitionOutcome): boolean {
    const failed = outcome.errorCode !== ErrorCode.NONE
    const changed =
      failed ||
      outcome.records.length > 0 ||
      outcome.divergingEpoch !== undefined ||
      outcome.preferredReplica !== undefined ||
      outcome.highWatermark !== partition.highWatermark ||
      outcome.logStartOffset !== partition.logStartOffset
    // After an error, the next response includes the partition again, even if its offsets are unchanged.
    partition.highWatermark = failed ? -1 : outcome.highWatermark
    partition.logStartOffset = failed ? -1 : outcome.logStartOffset
    if (outcome.records.length > 0) {
      const key = keyOf(partition.requested)
      this.cached.delete(key)
      this.cached.set(key, partition)
    }
    return changed
  }
}
