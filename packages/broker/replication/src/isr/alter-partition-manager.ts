import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { IsrAuthority } from '../ports.ts'
import { DeferredTask } from '../scheduling/deferred-task.ts'
import { Timeouts } from '../scheduling/timeouts.ts'

export interface AlterPartitionItem {
  /** Returns the change that is currently needed, if any. The change includes its epochs, so it is safe to resend. */
  change(): IsrChange | undefined
  /**
   * Handles the controller's response. Returns the retry delay in milliseconds, or undefined if no retry is needed. The
   * outcome must be logged at `level`. The level is 'debug' for a large response, which is summarized in a single line.
   */
  answered(outcome: IsrChangeOutcome, level: 'debug' | 'info'): number | undefined
}

/** A call with more changes would block the event loop for too long, both on the controller and on this broker. */
const CHANGES_PER_CALL_MAX = 200
/** If a response has more changes than this, it is summarized in a single log line. */
const LINES_MAX = 20

/**
 * Sends partition changes to the controller. Concurrent changes are batched into one call. Only one call is in flight
 * at a time. If a change gets no response, it is retried after a backoff.
 */
export class AlterPartitionManager {
  readonly #context: ReplicationContext
  readonly #authority: IsrAuthority
  readonly #queue = new Set<AlterPartitionItem>()
  /** Maps each item that is waiting for a retry to a function that cancels its backoff. */
  readonly #paused = new Map<AlterPartitionItem, () => void>()
  /** The items that were sent earlier and got no response. The earlier request may still reach the controller. */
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
      // A call contains at most one change per partition. A second change has to wait for the result of the first.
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

  /** The changes may have been applied. Each one stays pending until a response or the metadata shows the result. */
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
    // The metadata update arrived before the response.
    if (item.change() === undefined) return
    if (outcome.errorCode !== ErrorCode.NONE) {
      meters.failedIsrUpdates.inc()
      // Retry once more. Only a second rejection proves that no earlier attempt is still in flight.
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
