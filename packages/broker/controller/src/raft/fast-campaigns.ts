import type { Random, Scheduler, Timer } from '@gregor/base'
import { noNode, type NodeId } from 'raft-ts'

/**
 * At first the voters take turns, beginning with the one after the lost leader, so that they seldom compete: after 8 to 20 ms, and
 * 40 ms more for each turn. Later attempts are random: after 20 to 180 ms, and then twice as long each time. This gives slow
 * disks and links the time that they need, and members do not abort their own campaigns.
 */
const ATTEMPTS_MAX = 5
const firstMs = { least: 8, turn: 40, spread: 12 }
const nextMs = { least: 10, spread: 80 }
/** A member that has voted for another waits as long as after this many attempts. */
const ATTEMPTS_AFTER_VOTE = 3

export interface FastCampaignsOptions {
  readonly id: NodeId
  readonly voters: () => readonly NodeId[]
  readonly hasLeader: () => boolean
  readonly campaign: () => void
  readonly scheduler: Scheduler
  readonly random: Random
}

/** The attempts of one member to replace a leader that is probably dead, before the election timeout. */
export class FastCampaigns {
  readonly #options: FastCampaignsOptions
  #next: Timer | undefined
  #attempts = 0
  #lostLeader: NodeId = noNode

  constructor(options: FastCampaignsOptions) {
    this.#options = options
  }

  /** `leader` is `noNode` when the members start, and there is none to replace. */
  replace(leader: NodeId): void {
    this.#lostLeader = leader
    this.#schedule(0)
  }

  /** The member that campaigns now cannot win: this one tries soon. */
  hurry(): void {
    if (this.#next === undefined || this.#attempts > 0) this.#schedule(0)
  }

  /** Another member got this one's vote and will probably lead soon: a competing campaign would only delay that. */
  deferToCandidate(): void {
    if (this.#next !== undefined) this.#schedule(Math.max(this.#attempts, ATTEMPTS_AFTER_VOTE))
  }

  cancel(): void {
    this.#next?.cancel()
    this.#next = undefined
  }

  #schedule(tried: number): void {
    const { scheduler, random, hasLeader, campaign } = this.#options
    this.cancel()
    this.#attempts = tried
    if (tried >= ATTEMPTS_MAX) return
    const delayMs =
      tried === 0
        ? firstMs.least + firstMs.turn * this.#turn() + random.int(firstMs.spread)
        : (nextMs.least + random.int(nextMs.spread)) * 2 ** tried
    this.#next = scheduler.after(delayMs, () => {
      this.#next = undefined
      if (hasLeader()) return
      this.#schedule(tried + 1)
      campaign()
    })
  }

  /** How many voters take their turn before this one. */
  #turn(): number {
    const others = this.#options.voters().filter((voter) => voter !== this.#lostLeader)
    const after = others.toSorted(
      (left, right) => Number(left < this.#lostLeader) - Number(right < this.#lostLeader) || left - right
    )
    return Math.max(after.indexOf(this.#options.id), 0)
  }
}
