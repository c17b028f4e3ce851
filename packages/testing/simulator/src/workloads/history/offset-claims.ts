import { Violation } from '../../types.ts'
import type { Send } from './sends.ts'

interface Acked {
  readonly send: Send
  readonly end: number
}

/**
 * A response in which the leader's end offset was too low: a higher offset had already been acknowledged when the
 * request was sent.
 */
interface Shortfall extends Claim {
  readonly missing: readonly Acked[]
}

export interface Claim {
  readonly leaderEpoch: number
  readonly claimed: number
  readonly who: string
}

/** What was known at the time that a client requested a partition's end offset. */
export interface EndOffsetQuery {
  readonly acked: number
  readonly ackedEnd: number
  readonly ends: ReadonlyMap<number, number>
}

/**
 * Checks the end offsets that leaders report for one partition (P12). The end offset never decreases within a leader
 * epoch. A deposed leader may report a stale offset. However, once a record has been acknowledged in some epoch, every
 * end offset that is reported in that epoch or a later one must be past that record. A record's epoch is not known
 * until the record has been read.
 */
export class OffsetClaims {
  readonly #name: string
  readonly #acked: Acked[] = []
  #ackedEnd = 0
  readonly #ends = new Map<number, number>()
  readonly #shortfalls: Shortfall[] = []

  constructor(name: string) {
    this.#name = name
  }

  /** How many times a leader reported an end offset below the acknowledged offset. Only deposed leaders may do so. */
  get shortfallCount(): number {
    return this.#shortfalls.length
  }

  /**
   * Notes a batch that was acknowledged with acks=all on its first attempt. Such a batch was acknowledged in the same
   * epoch in which it was appended.
   */
  acknowledged(send: Send, end: number): void {
    this.#acked.push({ send, end })
    this.#ackedEnd = Math.max(this.#ackedEnd, end)
  }

  /** Call this when the request is sent. */
  ask(): EndOffsetQuery {
    return { acked: this.#acked.length, ackedEnd: this.#ackedEnd, ends: new Map(this.#ends) }
  }

  answer(query: EndOffsetQuery, claim: Claim): void {
    this.highWatermark(query, claim)
    const { leaderEpoch, claimed, who } = claim
    if (claimed >= query.ackedEnd) return
    const missing = this.#acked.slice(0, query.acked).filter(({ end }) => end > claimed)
    this.#shortfalls.push({ leaderEpoch, claimed, who, missing })
  }

  /** Stores a leader's high watermark. A new leader may initially report a lower value than its predecessor did. */
  highWatermark(query: EndOffsetQuery, { leaderEpoch, claimed, who }: Claim): void {
    const before = query.ends.get(leaderEpoch) ?? 0
    if (claimed < before) {
      const message = `${this.#name}: ${who} got end offset ${claimed} in leader epoch ${leaderEpoch}, after ${before} in the same epoch`
      throw new Violation('P12', message)
    }
    this.#ends.set(leaderEpoch, Math.max(claimed, this.#ends.get(leaderEpoch) ?? 0))
  }

  /** Call this after all records are read. `epochOf` returns the leader epoch in which a sent batch was appended. */
  check(epochOf: (send: Send) => number | undefined): void {
    for (const { leaderEpoch, claimed, who, missing } of this.#shortfalls) {
      for (const { send, end } of missing) {
        const epoch = epochOf(send)
        if (epoch === undefined || epoch > leaderEpoch) continue
        throw new Violation(
          'P12',
          `${this.#name}: ${who} got end offset ${claimed} in leader epoch ${leaderEpoch}, though offset ${end - 1} had been acknowledged in epoch ${epoch} before the request`
        )
      }
    }
  }
}
