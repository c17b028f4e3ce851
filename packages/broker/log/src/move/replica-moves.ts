import { asError } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { LogDir } from '../dirs/log-dir.ts'
import type { Placement } from '../dirs/placement.ts'
import { isTooLongToMove } from '../layout.ts'
import type { FilePartitionLog } from '../partition-log.ts'
import type { FutureLog } from '../types.ts'
import { LogMover, type LogMoverOptions } from './log-mover.ts'

export interface ReplicaMovesOptions extends Omit<LogMoverOptions, 'onDoubt'> {
  /** `log.dirs` */
  readonly directories: readonly string[]
  /** The online log dirs. A dir is removed from the list when it fails. */
  readonly dirs: readonly LogDir[]
  readonly placement: Placement
  /** Persists the fact that a log dir may hold outdated copies. */
  readonly noteMissed: (dir: LogDir) => Promise<void>
}

/** Handles requests to move replicas between log dirs, and resumes unfinished moves after a restart. */
export class ReplicaMoves {
  readonly mover: LogMover
  readonly #options: ReplicaMovesOptions
  /** The most recently queued task for each partition. It is used to serialize the partition's moves. */
  readonly #works = new Map<string, Promise<unknown>>()

  constructor(options: ReplicaMovesOptions) {
    this.#options = options
    this.mover = new LogMover({ ...options, onDoubt: options.noteMissed })
  }

  /** See `LogManager.moveReplica`. `name` is the name of the partition directory. */
  ask(name: string, path: string): Promise<number> {
    return this.#inTurn(name, async () => {
      try {
        return await this.#ask(name, path)
      } catch (error) {
        // If the cause is a failed log dir, that failure is logged as an error when the dir goes offline.
        this.#options.logger.warn(
          { log: name, to: path, error: asError(error) },
          'a log cannot be moved to another log dir'
        )
        return ErrorCode.KAFKA_STORAGE_ERROR
      }
    })
  }

  /** Called after a log is opened. Resumes any move that was started before the restart. */
  resume(name: string, log: FilePartitionLog): void {
    const targets = this.#options.dirs.filter(({ futures }) => futures.has(name))
    if (targets.length === 0) return
    this.#inTurn(name, () => this.#resume(name, log, targets)).catch((error: unknown) => {
      this.#options.logger.warn({ log: name, error: asError(error) }, 'cannot resume moving a log')
    })
  }

  /** Cleans up unfinished moves of logs that no longer exist. Call this only when no log dir is missing. */
  async removeOrphans(): Promise<void> {
    const { dirs } = this.#options
    for (const dir of dirs)
      for (const name of dir.futures.keys())
        if (!dirs.some((other) => other.has(name))) await this.#inTurn(name, () => this.#removeFutures(name))
  }

  /** Cancels the partition's move and runs `work` on its log. No other move can start until `work` has finished. */
  without<Value>(name: string, work: () => Promise<Value>): Promise<Value> {
    return this.#inTurn(name, async () => {
      await this.mover.cancel(name)
      await this.#removeFutures(name)
      return work()
    })
  }

  async #resume(name: string, log: FilePartitionLog, targets: readonly LogDir[]): Promise<void> {
    const from = this.#options.dirs.find((dir) => dir.logOf(name) === log)
    // The topic may have been recreated with the same name in the meantime.
    const to = targets.find((dir) => dir !== from && dir.futures.get(name)?.topicId === log.identity.topicId)
    const directory = to?.futures.get(name)?.path
    to?.futures.delete(name)
    await this.#removeFutures(name)
    if (from !== undefined && to !== undefined) await this.mover.begin(log, { from, to, directory })
  }

  async #removeFutures(name: string): Promise<void> {
    for (const dir of this.#options.dirs) {
      const future = dir.futures.get(name)
      dir.futures.delete(name)
      if (future !== undefined) await dir.removeFuture(future.path, name)
    }
  }

  futuresIn(dir: LogDir): FutureLog[] {
    return this.mover.futuresIn(dir)
  }

  async #inTurn<Value>(name: string, work: () => Promise<Value>): Promise<Value> {
    const running = (this.#works.get(name) ?? Promise.resolve()).then(work)
    const ended = running.catch(() => undefined)
    this.#works.set(name, ended)
    try {
      return await running
    } finally {
      if (this.#works.get(name) === ended) this.#works.delete(name)
    }
  }

  async #ask(name: string, path: string): Promise<number> {
    const { directories, dirs, placement } = this.#options
    if (isTooLongToMove(name)) return ErrorCode.INVALID_TOPIC_EXCEPTION
    if (!directories.includes(path)) return ErrorCode.LOG_DIR_NOT_FOUND
    const to = dirs.find((dir) => dir.path === path)
    if (to === undefined) return ErrorCode.KAFKA_STORAGE_ERROR
    if (this.mover.targetOf(name) === to) return ErrorCode.NONE
    if (to.logOf(name) === undefined && placement.isCordoned(path)) return ErrorCode.INVALID_REPLICA_ASSIGNMENT
    // If the final switch has already started, this waits for the switch to complete.
    await this.mover.cancel(name)
    const from = dirs.find((dir) => dir.logOf(name) !== undefined)
    if (from === to) return ErrorCode.NONE
    const log = from?.logOf(name)
    if (from === undefined || log === undefined) {
      placement.want(name, path)
      return ErrorCode.REPLICA_NOT_AVAILABLE
    }
    // An offline log dir may hold another copy that is about to replace this log.
    if (log.failure !== undefined || dirs.length < directories.length) return ErrorCode.KAFKA_STORAGE_ERROR
    await this.mover.begin(log, { from, to })
    return ErrorCode.NONE
  }
}
