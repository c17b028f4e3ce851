import { basename } from 'node:path'
import {
  asError,
  type Clock,
  type Logger,
  NO_LIMIT,
  transientErrorCode,
  type Scheduler,
  type Timer
} from '@gregor/base'
import { StoppedError, Throttler } from '../compact/throttler.ts'
import type { LogDir } from '../dirs/log-dir.ts'
import { CorruptLogError } from '../errors.ts'
import { deletedDirectory } from '../layout.ts'
import type { FilePartitionLog } from '../partition-log.ts'
import type { FutureLog } from '../types.ts'
import type { LogCopy } from './copy-log.ts'
import { switchDir } from './switch-dir.ts'

export interface LogMoverOptions {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Partition directories in which operations fail instead of waiting for disk space. */
  readonly impatient: Set<string>
  /** Called when a log dir fails while a log is being moved to it. The dir may already contain a copy of the log. */
  readonly onDoubt: (dir: LogDir) => Promise<void>
}

/**
 * The final switch to the new log dir blocks flushes, so it starts only when at most this many bytes remain to be
 * copied.
 */
const LAST_BYTES_MAX = 1024 * 1024
/** How long to back off when all moves are waiting for disk space. */
const WAIT_MS = 1000

interface Move {
  readonly log: FilePartitionLog
  readonly from: LogDir
  readonly to: LogDir
  readonly copy: LogCopy
  readonly throttler: Throttler
  readonly startedMs: number
  cancelled: boolean
  /** Resolves when no copying is in progress. */
  working: Promise<unknown>
}

/** Moves logs between log dirs (KIP-113), one at a time. A move that lacks disk space does not block the others. */
export class LogMover {
  readonly #options: LogMoverOptions
  /** The pending moves in processing order, keyed by partition directory name. */
  readonly #moves = new Map<string, Move>()
  #bytesPerSecond = NO_LIMIT
  #working = false
  #waiting: Timer | undefined
  #closed = false

  constructor(options: LogMoverOptions) {
    this.#options = options
  }

  /** `replica.alter.log.dirs.io.max.bytes.per.second` */
  set bytesPerSecond(bytes: number) {
    this.#bytesPerSecond = bytes
    for (const { throttler } of this.#moves.values()) throttler.bytesPerSecond = bytes
  }

  /** Returns the log dir to which a partition is moving, or undefined if it is not moving. */
  targetOf(name: string): LogDir | undefined {
    return this.#moves.get(name)?.to
  }

  futuresIn(dir: LogDir): FutureLog[] {
    return Array.from(this.#moves.values())
      .filter(({ to }) => to === dir)
      .map(({ log, copy }) => ({
        identity: log.identity,
        sizeBytes: copy.sizeBytes,
        offsetLag: log.logEndOffset - copy.endOffset
      }))
  }

  /** Resolves once the move is recorded durably. `directory` is set if the move is resuming after a restart. */
  async begin(log: FilePartitionLog, { from, to, directory }: MoveOrder): Promise<void> {
    const name = basename(log.directory)
    const path = directory ?? (await to.createFuture({ name, topicId: log.identity.topicId }))
    if (this.#closed || log.failure !== undefined) return
    this.#options.impatient.add(path)
    this.#moves.set(name, {
      log,
      from,
      to,
      copy: log.copyTo({ directory: path, diskSpace: to.diskSpace }),
      throttler: new Throttler(this.#options, this.#bytesPerSecond),
      startedMs: this.#options.clock.monotonicMs(),
      cancelled: false,
      working: Promise.resolve()
    })
    this.#options.logger.info({ log: name, from: from.path, to: to.path }, 'moving a log to another log dir')
    this.#start()
  }

  /** Cancels a move. If the final switch has already started, waits for the switch to complete. */
  async cancel(name: string): Promise<void> {
    const move = this.#moves.get(name)
    if (move === undefined) return
    move.cancelled = true
    move.throttler.stop()
    await move.working
    if (this.#moves.get(name) === move) await this.#drop(name, move)
  }

  /** Stops all copying. Unfinished moves resume at the next startup. */
  stop(): void {
    this.#closed = true
    this.#waiting?.cancel()
    for (const { throttler } of this.#moves.values()) throttler.stop()
  }

  /** Call this after `stop`. Resolves when nothing is being copied from or to the log dir. */
  async settled(dir: LogDir): Promise<void> {
    const moves = Array.from(this.#moves.values()).filter(({ from, to }) => from === dir || to === dir)
    await Promise.all(moves.map(({ working }) => working))
  }

  #start(): void {
    if (this.#working || this.#closed) return
    this.#waiting?.cancel()
    this.#working = true
    void this.#work().finally(() => (this.#working = false))
  }

  /** Works on each move until the move finishes or has to wait. */
  async #work(): Promise<void> {
    let waiting = 0
    while (waiting < this.#moves.size && !this.#closed) {
      const [name, move] = this.#moves.entries().next().value!
      const working = this.#continueMove(name, move)
      move.working = working
      if (await working) waiting = 0
      else {
        waiting++
        // Go to the back of the queue so that the other moves can make progress.
        if (this.#moves.delete(name)) this.#moves.set(name, move)
      }
    }
    if (this.#moves.size > 0 && !this.#closed)
      this.#waiting = this.#options.scheduler.after(WAIT_MS, () => this.#start())
  }

  /** Resolves with true if the move has ended. */
  async #continueMove(name: string, move: Move): Promise<boolean> {
    const { log, to, copy, throttler } = move
    try {
      do {
        if (move.cancelled) return false
        if (to.diskSpace.isShort) {
          await copy.removeObsolete()
          return false
        }
        await copy.advance(throttler)
        if (log.failure !== undefined) throw log.failure
      } while (copy.missingBytes > LAST_BYTES_MAX)
      if (move.cancelled || this.#closed) return false
      const { cleanUp } = await switchDir(log, move)
      to.noteCleanable(log)
      this.#onMoved(name, move)
      // Wait for the cleanup so that it cannot race with a move back to the old dir. Errors are ignored here, because a
      // log dir failure is logged elsewhere.
      await cleanUp.catch(() => undefined)
      return true
    } catch (error) {
      return this.#failed(name, move, asError(error))
    }
  }

  #onMoved(name: string, { log, from, to, copy, startedMs }: Move): void {
    const { clock, logger, impatient } = this.#options
    impatient.delete(copy.directory)
    this.#moves.delete(name)
    const ms = Math.round(clock.monotonicMs() - startedMs)
    logger.info({ log: name, from: from.path, to: to.path, bytes: log.sizeBytes, ms }, 'moved a log to another log dir')
  }

  async #failed(name: string, move: Move, error: Error): Promise<boolean> {
    const { log, from, to, copy } = move
    if (error instanceof StoppedError || move.cancelled || transientErrorCode(error) !== undefined) return false
    if (error instanceof CorruptLogError) {
      if (copy.isDoubtful) return false
      await log.reportDamage(error)
    }
    if (to.failure !== undefined) await this.#options.onDoubt(to)
    const fields = { log: name, from: from.path, to: to.path, error }
    this.#options.logger.warn(fields, 'a log cannot be moved to another log dir, and stays where it is')
    await this.#drop(name, move)
    return true
  }

  async #drop(name: string, { log, to, copy }: Move): Promise<void> {
    this.#moves.delete(name)
    this.#options.impatient.delete(copy.directory)
    log.endCopy()
    try {
      // The final switch was only partly completed, and the log is still served from the old dir.
      if (log.failure === undefined && to.has(name)) await to.setAside(name, { suffix: deletedDirectory, delayMs: 0 })
      await to.removeFuture(copy.directory, name)
    } catch (error) {
      if (to.failure !== undefined) return
      this.#options.logger.warn({ folder: copy.directory, error }, 'cannot remove the unfinished copy of a log')
    }
  }
}

export interface MoveOrder {
  readonly from: LogDir
  readonly to: LogDir
  readonly directory?: string | undefined
}
