import { asError, type Clock, type Logger, pause, type Scheduler, Semaphore, yieldToEventLoop } from '@gregor/base'
import { Unavailable } from '../unavailable.ts'
import { isSameTerm, type LoggedRecord, type PartitionLog, type Term, type TextRecord } from './partition-log.ts'

export interface ReplicaPorts {
  readonly nodeId: number
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly stopping: AbortSignal
  readonly log: PartitionLog
  readonly logger: Logger
}

interface Replayable {
  /** Returns the problem if the record is invalid and was skipped. */
  apply(record: LoggedRecord): string | undefined
}

interface Replayed<State> {
  readonly topic: string
  /** The service's name in log messages. */
  readonly service: string
  readonly emptyState: () => State
  /** A record that does not change the state. */
  readonly noop: TextRecord
  /** The error for a change that was not written because of other changes. */
  readonly busy: () => Error
  readonly onCaughtUp?: () => void
}

interface Decision<Result> {
  readonly records: readonly TextRecord[]
  readonly result: Result
}

/** The state that results from applying all records before offset `next`. */
interface Copy<State> {
  readonly topicId: string | undefined
  readonly state: State
  next: number
  skipped: number
  last?: LoggedRecord
  isMirror?: boolean | undefined
}

const TAIL_WAIT_MS = 2000
const TAIL_BACKOFF_MS = 250
/**
 * A local copy is reloaded once it has been stale for this long, because compaction may have removed tombstones that
 * the copy has not read yet.
 */
const STALE_AFTER_MS = 600_000
const RECORDS_PER_YIELD = 100
const WARNINGS_MAX = 20
/** A change that has been queued for longer than this is rejected, because its client has probably given up. */
export const QUEUED_MS_MAX = 15_000
/** The maximum number of times that a change is decided again because other records were appended in the meantime. */
const DECISIONS_MAX = 5

/** This broker's copy of the state that is stored in a partition. It is loaded on first use. */
export class LogReplica<State extends Replayable> {
  readonly #ports: ReplicaPorts
  readonly #replayed: Replayed<State>
  readonly #reading = new Semaphore(1)
  readonly #writing = new Semaphore(1)
  #copy: Copy<State>
  #caughtUpMs = 0
  #waiting: Promise<Term | undefined> | undefined
  #isTailing = false
  /** The last write, if its outcome is known. */
  #settled: { readonly term: Term; readonly end: number } | undefined

  constructor(ports: ReplicaPorts, replayed: Replayed<State>) {
    this.#ports = ports
    this.#replayed = replayed
    this.#copy = this.#emptyCopy()
  }

  /** The current state, which may not include the latest changes. */
  get state(): State {
    return this.#copy.state
  }

  get position(): number {
    return this.#copy.next
  }

  /** Reads all records that were acknowledged before this call. Callers can share a read that has not started yet. */
  catchUp(): Promise<Term | undefined> {
    this.#waiting ??= this.#reading.run(() => {
      this.#waiting = undefined
      return this.#round()
    })
    return this.#waiting
  }

  /**
   * Applies a change on this broker, which must be the leader. `decide` may be called several times, and the records of
   * its last call are written. It has seen every record that can precede them in the log:
   * - A change is appended only in the term in which the topic was read, so a deposed leader writes nothing.
   * - A failed write may still be committed. A no-op record is therefore appended after a failure and at the start of
   *   each term. Once the no-op is committed, all earlier records are committed too.
   */
  commit<Result>(decide: (state: State) => Decision<Result> | Promise<Decision<Result>>): Promise<Result> {
    const { clock } = this.#ports
    const { noop, busy } = this.#replayed
    const deadlineMs = clock.monotonicMs() + QUEUED_MS_MAX
    return this.#writing.run(async () => {
      if (clock.monotonicMs() > deadlineMs) throw busy()
      for (let left = DECISIONS_MAX; left > 0; left--) {
        const term = await this.#lead()
        const { state, position } = this
        const { records, result } = await decide(state)
        if (records.length === 0) return result
        if (!isSameTerm(this.#settled?.term, term)) await this.#append(term, [noop])
        else if (this.position === position) {
          await this.#append(term, records)
          return result
        }
      }
      throw busy()
    })
  }

  async #lead(): Promise<Term> {
    const { nodeId } = this.#ports
    const term = await this.catchUp()
    if (term?.leader !== nodeId) throw new Unavailable(`broker ${nodeId} is not its leader`)
    if (this.#settled !== undefined && isSameTerm(this.#settled.term, term) && this.position < this.#settled.end)
      throw new Unavailable('its newest records cannot be read because of an open transaction')
    return term
  }

  async #append(term: Term, records: readonly TextRecord[]): Promise<void> {
    this.#settled = undefined
    this.#settled = { term, end: await this.#ports.log.append(term, records) }
  }

  /**
   * Keeps the local copy up to date in the background. This is needed because record validation cannot block while the
   * copy catches up, and neither can requests that arrive during an election.
   */
  async #tail(): Promise<void> {
    this.#isTailing = true
    const { log, logger, scheduler, stopping } = this.#ports
    while (!stopping.aborted) {
      try {
        const term = await this.catchUp()
        if (term === undefined) break
        await log.read(term, this.position, TAIL_WAIT_MS)
      } catch (error) {
        logger.debug({}, `${this.#replayed.topic} cannot be read: ${asError(error).message}`)
        await pause(scheduler, TAIL_BACKOFF_MS, stopping)
      }
    }
    this.#isTailing = false
  }

  async #round(): Promise<Term | undefined> {
    const { log, clock } = this.#ports
    const term = await log.term()
    if (term === undefined) {
      this.#copy = this.#emptyCopy()
      return undefined
    }
    const end = await log.end(term)
    const isValid = this.#mayContinue(term, end) && !(await this.#wasCut(term))
    const copy = isValid ? this.#copy : this.#emptyCopy(term.topicId)
    while (copy.next < end) await this.#readMore(term, copy)
    copy.isMirror = term.isMirror
    this.#copy = copy
    this.#caughtUpMs = clock.monotonicMs()
    if (!this.#isTailing) void this.#tail()
    this.#replayed.onCaughtUp?.()
    return term
  }

  #emptyCopy(topicId?: string): Copy<State> {
    return { topicId, state: this.#replayed.emptyState(), next: 0, skipped: 0 }
  }

  #mayContinue({ topicId }: Term, end: number): boolean {
    if (topicId !== this.#copy.topicId || end < this.position) return false
    return end === this.position || this.#ports.clock.monotonicMs() - this.#caughtUpMs < STALE_AFTER_MS
  }

  /** Returns true if a mirror topic was truncated, so that it no longer contains the last applied record. */
  async #wasCut(term: Term): Promise<boolean> {
    const { last, isMirror } = this.#copy
    if (last === undefined || (term.isMirror !== true && isMirror !== true)) return false
    const [found] = (await this.#ports.log.read(term, last.offset, 0)).records
    return JSON.stringify(found) !== JSON.stringify(last)
  }

  async #readMore(term: Term, copy: Copy<State>): Promise<void> {
    const { log, logger } = this.#ports
    const { records, next } = await log.read(term, copy.next, 0)
    if (next <= copy.next) throw new Unavailable(`its leader returned no records at offset ${copy.next}`)
    let count = 0
    for (const record of records) {
      const problem = copy.state.apply(record)
      copy.last = record
      if (problem !== undefined && copy.skipped++ < WARNINGS_MAX) {
        logger.warn(
          { offset: record.offset },
          `${this.#replayed.service} is skipping a record of ${this.#replayed.topic}. ${problem}`
        )
      }
      // Yield only while building a new copy. Requests read the current copy and must not see a partial change.
      if (copy !== this.#copy && count++ % RECORDS_PER_YIELD === 0) await yieldToEventLoop(this.#ports)
    }
    copy.next = next
    await yieldToEventLoop(this.#ports)
  }
}
