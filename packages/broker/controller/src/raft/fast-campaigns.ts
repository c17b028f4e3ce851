import { BrokerId, type Random, type Scheduler, type Timer } from '@gregor/base'
import type { FailureDetector } from '@gregor/rpc'
import { noNode, type NodeId } from 'raft-ts'

/**
 * In the first attempt, the voters start their elections one after another, so that they rarely compete. The next voter
 * in order after the lost leader goes first. Each voter waits 8 to 20 ms, plus 40 ms for each voter ahead of it. Later
 * attempts use a random delay of 20 to 180 ms that doubles each time. This allows for slow disks and networks, and
 * keeps members from aborting their own elections. If the voters are far apart, the per-voter wait and the later delays
 * are extended to allow for an election's round trips.
 */
const ATTEMPTS_MAX = 5
const firstMs = { least: 8, turn: 40, spread: 12 }
const nextMs = { least: 10, spread: 80 }
/** After voting for another candidate, a member backs off as if it had already made this many attempts. */
const ATTEMPTS_AFTER_VOTE = 3

export interface FastCampaignsOptions {
  readonly id: NodeId
  readonly voters: () => readonly NodeId[]
  readonly hasLeader: () => boolean
  readonly campaign: () => void
  readonly detector: Pick<FailureDetector, 'marginMs'>
  readonly scheduler: Scheduler
  readonly random: Random
}

/** Starts an election to replace a leader that is probably dead, without waiting for the election timeout. */
export class FastCampaigns {
  readonly #options: FastCampaignsOptions
  #next: Timer | undefined
  #attempts = 0
  #lostLeader: NodeId = noNode

  constructor(options: FastCampaignsOptions) {
    this.#options = options
  }

  /** `leader` is `noNode` at startup, when there is no leader to replace. */
  replace(leader: NodeId): void {
    this.#lostLeader = leader
    this.#schedule(0)
  }

  /** Schedules an early election, because the current candidate cannot win. */
  hurry(): void {
    if (this.#next === undefined || this.#attempts > 0) this.#schedule(0)
  }

  /** Backs off after voting for another member, since a competing campaign would only delay that member's election. */
  deferToCandidate(): void {
    if (this.#next !== undefined) this.#schedule(Math.max(this.#attempts, ATTEMPTS_AFTER_VOTE))
  }

  cancel(): void {
    this.#next?.cancel()
    this.#next = undefined
  }

  #schedule(tried: number): void {
    const { scheduler, random, hasLeader, campaign, voters, detector } = this.#options
    this.cancel()
    this.#attempts = tried
    if (tried >= ATTEMPTS_MAX) return
    const marginMs = Math.max(0, ...voters().map((voter) => detector.marginMs(BrokerId(voter))))
    const delayMs =
      tried === 0
        ? firstMs.least + (firstMs.turn + marginMs) * this.#turn() + random.int(firstMs.spread)
        : (nextMs.least + random.int(nextMs.spread)) * 2 ** tried + marginMs
    this.#next = scheduler.after(delayMs, () => {
      this.#next = undefined
      if (hasLeader()) return
      this.#schedule(tried + 1)
      campaign()
    })
  }

  /** Returns how many voters campaign before this one. */
  #turn(): number {
    const others = this.#options.voters().filter((voter) => voter !== this.#lostLeader)
    const after = others.toSorted(
      (left, right) => Number(left < this.#lostLeader) - Number(right < this.#lostLeader) || left - right
    )
    return Math.max(after.indexOf(this.#options.id), 0)
  }
}
