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
  /** The log dirs that work. One that fails leaves the list. */
  readonly dirs: readonly LogDir[]
  readonly placement: Placement
  /** Resolves when it is durable that a log dir may hold outdated copies. */
  readonly noteMissed: (dir: LogDir) => Promise<void>
}

/** What operators ask of the log dirs of replicas, and what is left of it after a restart. */
export class ReplicaMoves {
  readonly mover: LogMover
  readonly #options: ReplicaMovesOptions
  /** The last work on the moves of each partition that has any. */
  readonly #works = new Map<string, Promise<unknown>>()

  constructor(options: ReplicaMovesOptions) {
    this.#options = options
    this.mover = new LogMover({ ...options, onDoubt: options.noteMissed })
  }

  /** As `LogManager.moveReplica`. `name` is that of the partition's folder. */
  ask(name: string, path: string): Promise<number> {
    return this.#inTurn(name, async () => {
      try {
        return await this.#ask(name, path)
      } catch (error) {
        // The failure of a log dir is logged when it goes offline.
        this.#options.logger.warn(
          { log: name, to: path, error: asError(error) },
          'a log cannot be moved to another log dir'
        )
        return ErrorCode.KAFKA_STORAGE_ERROR
      }
    })
  }

  /** To be called when a log was opened: goes on with a move that the last process had begun. */
  resume(name: string, log: FilePartitionLog): void {
    const targets = this.#options.dirs.filter(({ futures }) => futures.has(name))
    if (targets.length === 0) return
    this.#inTurn(name, () => this.#resume(name, log, targets)).catch((error: unknown) => {
      this.#options.logger.warn({ log: name, error: asError(error) }, 'cannot resume moving a log')
    })
  }

  /** Removes what is left of moves of logs that are nowhere. To be called when no log dir is missing. */
  async removeOrphans(): Promise<void> {
    const { dirs } = this.#options
    for (const dir of dirs)
      for (const name of dir.futures.keys())
        if (!dirs.some((other) => other.has(name))) await this.#inTurn(name, () => this.#removeFutures(name))
  }

  /** Ends the move of a partition, and runs work on its log while no other one begins. */
  without<Value>(name: string, work: () => Promise<Value>): Promise<Value> {
    return this.#inTurn(name, async () => {
      await this.mover.cancel(name)
      await this.#removeFutures(name)
      return work()
    })
  }

  async #resume(name: string, log: FilePartitionLog, targets: readonly LogDir[]): Promise<void> {
    const from = this.#options.dirs.find((dir) => dir.logOf(name) === log)
    // A topic of the same name may have come since.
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
    // If the log is just changing over, it arrives first.
    await this.mover.cancel(name)
    const from = dirs.find((dir) => dir.logOf(name) !== undefined)
    if (from === to) return ErrorCode.NONE
    const log = from?.logOf(name)
    if (from === undefined || log === undefined) {
      placement.want(name, path)
      return ErrorCode.REPLICA_NOT_AVAILABLE
    }
    // The missing log dir may have another copy that is to become the log.
    if (log.failure !== undefined || dirs.length < directories.length) return ErrorCode.KAFKA_STORAGE_ERROR
    await this.mover.begin(log, { from, to })
    return ErrorCode.NONE
  }
}
