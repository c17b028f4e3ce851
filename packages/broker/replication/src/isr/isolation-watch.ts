import type { ReplicationContext } from '../context.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { Isolation } from '../types.ts'
import { hasLostController, isolationOf } from './lost-followers.ts'

/** How long to cache the result of a scan of all partitions. */
const SEARCH_AGE_MS_MAX = 100
/** An isolated leader reports its isolation in every heartbeat. Each report stays valid for this long. */
const REPORT_AGE_MS_MAX = 1000

/** Detects whether a network partition has isolated this broker. */
export class IsolationWatch {
  readonly #context: ReplicationContext
  readonly #partitions: HostedPartitions
  #search: { readonly found: Isolation | undefined; readonly atMs: number } | undefined
  #reportedMs = -Infinity

  constructor(context: ReplicationContext, partitions: HostedPartitions) {
    this.#context = context
    this.#partitions = partitions
  }

  /** Set if this broker cannot reach the controller and is either an isolated leader or a follower of one. */
  get current(): Isolation | undefined {
    if (!hasLostController(this.#context)) return undefined
    const isReported = this.#context.clock.monotonicMs() - this.#reportedMs <= REPORT_AGE_MS_MAX
    return isReported ? 'cut-off' : this.asLeader
  }

  /** The most severe isolation state among the partitions that this broker leads. */
  get asLeader(): Isolation | undefined {
    if (!hasLostController(this.#context)) return undefined
    const atMs = this.#context.clock.monotonicMs()
    if (this.#search === undefined || atMs - this.#search.atMs > SEARCH_AGE_MS_MAX) {
      this.#search = { found: this.#findWorst(), atMs }
    }
    return this.#search.found
  }

  /** Called when a leader that this broker follows reports that it is cut off. */
  leaderIsCutOff(): void {
    this.#reportedMs = this.#context.clock.monotonicMs()
  }

  #findWorst(): Isolation | undefined {
    let worst: Isolation | undefined
    for (const partition of this.#partitions.all()) {
      worst = isolationOf(this.#context, partition) ?? worst
      if (worst === 'cut-off') break
    }
    return worst
  }
}
