import {
  type BrokerId,
  type Clock,
  type Histogram,
  invariant,
  yieldToEventLoop,
  type Random,
  type Scheduler,
  type Timer,
  untilNextTick,
  within
} from '@gregor/base'
import {
  encodeMetadataBatch,
  type BrokerRegistration,
  type MetadataRecord,
  type QuorumMember,
  withOnlyChanges
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ControllerCore } from '../core/controller-core.ts'
import { ENTRY_RECORDS_MAX, type Operation, refusal, type Refusal } from '../core/outcome.ts'
import type { RaftDriver } from '../raft/raft-driver.ts'
import { AttemptFence } from './attempt-fence.ts'
import type { AwaitedIndexes } from './awaited-brokers.ts'

export interface ActiveControllerOptions {
  readonly core: ControllerCore
  readonly raft: RaftDriver
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly operationSeconds: Histogram
}

/** The operation's response if its records have been committed up to `index`, or else the reason for the failure. */
export type RunResult<Response> =
  | { readonly ok: true; readonly response: Response; readonly index: number }
  | { readonly ok: false; readonly refusal: Refusal }

/** The interval for checking timeouts and pending elections. */
const TICK_MS = 200

/**
 * The maximum number of slices of a long request that may be uncommitted at the same time. With a limit of one, every
 * slice would need its own round trip and fsync. Thousands of partitions would then stay out of sync much longer after
 * a restart.
 */
const SLICES_AHEAD_MAX = 100

/** Represents one term as the quorum leader. Executes operations in order, and responds after they are committed. */
export class ActiveController {
  readonly core: ControllerCore
  readonly attempts: AttemptFence
  readonly #options: ActiveControllerOptions
  #timer: Timer | undefined
  #over = false
  #waiters: { readonly indexes: AwaitedIndexes; readonly resolve: () => void }[] = []

  constructor(options: ActiveControllerOptions) {
    this.core = options.core
    this.attempts = new AttemptFence(options.raft.term)
    this.#options = options
  }

  start(clusterId: string, firstVoters: readonly QuorumMember[], firstUsers: readonly MetadataRecord[]): void {
    void this.run(this.core.activate(clusterId, firstVoters, firstUsers))
    this.#tickLater()
  }

  stop(): void {
    this.#over = true
    this.#timer?.cancel()
    for (const { resolve } of this.#waiters) resolve()
    this.#waiters = []
  }

  async run<Response>(operation: Operation<Response>): Promise<RunResult<Response>> {
    const { core, raft, clock, scheduler, random, operationSeconds } = this.#options
    const startMs = clock.monotonicMs()
    const uncommitted: Promise<'committed' | 'unknown'>[] = []
    for (let next = operation; !this.#over;) {
      const nowMs = clock.monotonicMs()
      const context = { nowMs, wallMs: clock.wallMs(), index: raft.nextIndex, random }
      const { records, response, rest } = core.decide(next, context)
      const outcome = records.length === 0 ? raft.settled() : this.#propose(records, raft.nextIndex, nowMs)
      if ('code' in outcome) return { ok: false, refusal: outcome }
      const index = raft.nextIndex - 1
      uncommitted.push(outcome)
      // Entries are committed in order, so waiting for the last one is enough.
      const awaited =
        rest === undefined ? outcome : uncommitted.length > SLICES_AHEAD_MAX ? uncommitted.shift() : undefined
      if (awaited !== undefined && (await awaited) !== 'committed') return notController()
      if (rest === undefined) {
        operationSeconds.observe((clock.monotonicMs() - startMs) / 1000)
        return { ok: true, response, index }
      }
      next = rest
      // A slice without records does not wait for a commit, so yield explicitly to let other requests run.
      await yieldToEventLoop({ scheduler })
    }
    return notController()
  }

  /** Resolves when each broker has applied the log up to its index, or after `timeoutMs`. */
  async brokersApplied(indexes: AwaitedIndexes, timeoutMs: number): Promise<void> {
    if (this.#over || this.#haveApplied(indexes)) return
    const applied = new Promise<void>((resolve) => this.#waiters.push({ indexes, resolve }))
    await within(this.#options.scheduler, timeoutMs, applied)
  }

  /** Called when a broker has reported its applied index. */
  heard(): void {
    const done = this.#waiters.filter(({ indexes }) => this.#haveApplied(indexes))
    if (done.length === 0) return
    this.#waiters = this.#waiters.filter((waiter) => !done.includes(waiter))
    for (const { resolve } of done) resolve()
  }

  registration(broker: BrokerId): BrokerRegistration | undefined {
    return this.core.state.image.brokers.get(broker)
  }

  /** Does not wait for brokers that have been fenced in the meantime. */
  #haveApplied(indexes: AwaitedIndexes): boolean {
    const { sessions } = this.core.state
    for (const [broker, index] of indexes) {
      const fenced = this.registration(broker)?.fenced ?? true
      if (!fenced && (sessions.get(broker)?.appliedIndex ?? 0) < index) return false
    }
    return true
  }

  /** Rejects an oversized change up front. Otherwise, replays the records without waiting for them to be committed. */
  #propose(
    records: readonly MetadataRecord[],
    index: number,
    nowMs: number
  ): Promise<'committed' | 'unknown'> | Refusal {
    const { core, raft } = this.#options
    const chunks = chunked(records)
    const proposed = raft.propose(withOnlyChanges(core.state.image, chunks).map(encodeMetadataBatch))
    if (!proposed.ok) {
      if (proposed.error === 'notLeader') return notController().refusal
      const tooLarge = 'The change is too large for the metadata log: split the request'
      if (proposed.error === 'tooLarge') return refusal(ErrorCode.POLICY_VIOLATION, tooLarge)
      return refusal(
        ErrorCode.REQUEST_TIMED_OUT,
        'The metadata log cannot accept any more changes right now: try again'
      )
    }
    const { firstIndex, outcome } = proposed.value
    invariant(firstIndex === index, 'records were appended at an unexpected log index', { firstIndex, index })
    for (const [offset, chunk] of chunks.entries()) core.proposed(firstIndex + offset, chunk, nowMs)
    return outcome
  }

  #tickLater(): void {
    const { scheduler, clock } = this.#options
    this.#timer = scheduler.after(untilNextTick(clock, TICK_MS), () => {
      this.#tickLater()
      void this.#tick()
    })
  }

  async #tick(): Promise<void> {
    // Each tick fences only one unresponsive broker, so repeat until nothing changes.
    for (let before = -1; before !== this.#options.raft.nextIndex && !this.#over;) {
      before = this.#options.raft.nextIndex
      await this.run(this.core.tick())
    }
  }
}

function chunked(records: readonly MetadataRecord[]): (readonly MetadataRecord[])[] {
  const chunks: (readonly MetadataRecord[])[] = []
  for (let from = 0; from < records.length; from += ENTRY_RECORDS_MAX) {
    chunks.push(records.slice(from, from + ENTRY_RECORDS_MAX))
  }
  return chunks
}

function notController(): { readonly ok: false; readonly refusal: Refusal } {
  return { ok: false, refusal: refusal(ErrorCode.NOT_CONTROLLER, 'This node is no longer the active controller') }
}
