import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { IsrAuthority } from '../ports.ts'
import { DeferredTask } from '../scheduling/deferred-task.ts'
import { Timeouts } from '../scheduling/timeouts.ts'

/** A change of one partition that this broker asks the controller for. */
export interface AlterPartitionItem {
  /** The change as it is wanted now; undefined = no longer. It names the epochs that it applies to, so it can be sent twice. */
  change(): IsrChange | undefined
  /**
   * The controller answered. Returns after how many milliseconds to ask again; undefined = do not ask again. The item logs at
   * the given level, since one line sums up the changes of a large answer.
   */
  answered(outcome: IsrChangeOutcome, level: 'debug' | 'info'): number | undefined
}

/** Changes in one call. More would block the event loops of the controller and of this broker for too long. */
const CHANGES_PER_CALL_MAX = 200
/** If an answer has more changes than this, one line of the log sums them up. */
const LINES_MAX = 20

/**
 * Asks the controller for changes of partitions. Changes that come up at the same time go in one call, there is one call at a
 * time, and a change without an answer is asked for again after a pause.
 */
export class AlterPartitionManager {
  readonly #context: ReplicationContext
  readonly #authority: IsrAuthority
  /** Items for the next call. */
  readonly #queue = new Set<AlterPartitionItem>()
  /** Items to ask for again after a pause, each with a function that cancels the pause. */
  readonly #paused = new Map<AlterPartitionItem, () => void>()
  /** Items of which an earlier attempt was not answered, and may still reach the controller. */
  readonly #unanswered = new WeakSet<AlterPartitionItem>()
  readonly #backoffs: Timeouts
  readonly #send: DeferredTask
  #calling = false
  #closed = false

  constructor(context: ReplicationContext, authority: IsrAuthority) {
    this.#context = context
    this.#authority = authority
    this.#backoffs = new Timeouts(context.clock, context.scheduler)
    this.#send = new DeferredTask(context.scheduler, () => this.#call())
  }

  /** Adds an item to the next call. */
  submit(item: AlterPartitionItem): void {
    if (this.#closed) return
    this.#paused.get(item)?.()
    this.#paused.delete(item)
    this.#queue.add(item)
    this.#send.ask()
  }

  close(): void {
    this.#closed = true
    this.#backoffs.close()
    this.#queue.clear()
  }

  #call(): void {
    if (this.#calling || this.#closed) return
    const items: AlterPartitionItem[] = []
    const changes: IsrChange[] = []
    const named = new Set<string>()
    for (const item of this.#queue) {
      if (items.length === CHANGES_PER_CALL_MAX) break
      const change = item.change()
      const name = change && `${change.topicId} ${change.partition}`
      // A call has one change of a partition. The next one waits for the result.
      if (name !== undefined && named.has(name)) continue
      this.#queue.delete(item)
      if (change === undefined || name === undefined) continue
      named.add(name)
      items.push(item)
      changes.push(change)
    }
    if (items.length === 0) return
    this.#calling = true
    this.#authority.alterPartition(changes).then(
      (outcomes) => this.#onResponse(items, outcomes),
      (error: unknown) => this.#onNoResponse(items, error)
    )
  }

  #onResponse(items: readonly AlterPartitionItem[], outcomes: readonly IsrChangeOutcome[]): void {
    if (outcomes.length !== items.length) {
      return this.#onNoResponse(items, new Error(`received ${outcomes.length} results for ${items.length} changes`))
    }
    this.#calling = false
    if (this.#closed) return
    const level = items.length > LINES_MAX ? 'debug' : 'info'
    for (const [index, item] of items.entries()) this.#settle(item, outcomes[index]!, level)
    if (level === 'debug') {
      const refused = outcomes.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).length
      this.#context.logger.info({ partitions: items.length - refused, refused }, 'ISRs changed')
    }
    this.#call()
  }

  /** The changes may have been made, so each item stays until the controller or the metadata decides. */
  #onNoResponse(items: readonly AlterPartitionItem[], error: unknown): void {
    this.#calling = false
    if (this.#closed) return
    const { logger, meters } = this.#context
    meters.failedIsrUpdates.inc(items.length)
    logger.warn({ partitions: items.length, error }, 'The controller did not respond to ISR changes; retrying soon')
    for (const item of items) {
      this.#unanswered.add(item)
      this.#submitLater(item, this.#context.limits.isrRetryMs)
    }
    this.#call()
  }

  #settle(item: AlterPartitionItem, outcome: IsrChangeOutcome, level: 'debug' | 'info'): void {
    const { limits, meters } = this.#context
    // The metadata was faster than the answer.
    if (item.change() === undefined) return
    if (outcome.errorCode !== ErrorCode.NONE) {
      meters.failedIsrUpdates.inc()
      // A second refusal makes sure that no earlier attempt is still under way.
      if (this.#unanswered.delete(item)) return this.#submitLater(item, limits.isrRetryMs)
    }
    const pauseMs = item.answered(outcome, level)
    if (pauseMs !== undefined) this.#submitLater(item, pauseMs)
  }

  #submitLater(item: AlterPartitionItem, pauseMs: number): void {
    if (this.#queue.has(item)) return
    this.#paused.set(item, this.#backoffs.add({ expire: () => this.submit(item) }, pauseMs))
  }
}
