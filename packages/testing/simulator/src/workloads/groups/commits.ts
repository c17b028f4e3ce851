import { Violation } from '../../types.ts'

export interface CommitAttempt {
  readonly offset: number
  readonly generation: number
  /**
   * Set for a member whose commits stay valid in later generations for as long as the member keeps the partition
   * (KIP-1251).
   */
  readonly memberId: string | undefined
  /** The coordinator that the request was sent to. */
  readonly nodeId: number
  /** 'unknown' until a response arrives. The response may never arrive. */
  fate: 'unknown' | 'acknowledged' | 'refused'
}

/** The commits that had been acknowledged when an offset fetch was sent. */
export interface CommitSnapshot {
  readonly nodeId: number
  readonly anywhere: CommitAttempt | undefined
  /** The latest commit that the queried node has acknowledged. */
  readonly there: CommitAttempt | undefined
}

/**
 * One group's commits for one partition. Each commit has a unique offset. Commits take effect in order of generation,
 * and within a generation in the order they were sent. A commit that got no response may still take effect until its
 * generation ends.
 */
export class Commits {
  readonly #name: string
  readonly #attempts: CommitAttempt[] = []
  #last: CommitAttempt | undefined
  readonly #lastByNode = new Map<number, CommitAttempt>()

  constructor(name: string) {
    this.#name = name
  }

  /** Call this when the request is sent. */
  attempt(generation: number, nodeId: number, memberId?: string): CommitAttempt {
    const attempt: CommitAttempt = { offset: this.#attempts.length + 1, generation, memberId, nodeId, fate: 'unknown' }
    this.#attempts.push(attempt)
    return attempt
  }

  acknowledged(attempt: CommitAttempt, nodeId = attempt.nodeId): void {
    attempt.fate = 'acknowledged'
    if (this.#last === undefined || isAfter(attempt, this.#last)) this.#last = attempt
    const there = this.#lastByNode.get(nodeId)
    if (there === undefined || isAfter(attempt, there)) this.#lastByNode.set(nodeId, attempt)
  }

  ask(nodeId: number): CommitSnapshot {
    return { nodeId, anywhere: this.#last, there: this.#lastByNode.get(nodeId) }
  }

  /**
   * Checks an offset that the coordinator returned (-1 means none). Returns true if the offset was stale. A deposed
   * coordinator may return a stale offset, but that offset must not be older than the last commit that the same
   * coordinator acknowledged. Once an offset has been read, it counts as acknowledged, because clients must never see a
   * commit that can still be lost.
   */
  read(snapshot: CommitSnapshot, offset: number): 'current' | 'stale' {
    if (!this.#mayBe(offset, snapshot.there)) throw this.#regress(offset, snapshot.there)
    if (!this.#mayBe(offset, snapshot.anywhere)) return 'stale'
    const attempt = this.#attempts[offset - 1]
    // A delayed commit can overwrite a newer one. If a read then returns the delayed commit, this checker must not move
    // its last acknowledged commit backward.
    if (attempt !== undefined && !this.#isBeforeLast(attempt)) this.acknowledged(attempt, snapshot.nodeId)
    return 'current'
  }

  /** Checks the offset that is read after the cluster has recovered from all faults. */
  readFinally(offset: number): void {
    if (!this.#mayBe(offset, this.#last)) throw this.#regress(offset, this.#last)
  }

  #isBeforeLast(attempt: CommitAttempt): boolean {
    return this.#last !== undefined && isAfter(this.#last, attempt)
  }

  #mayBe(offset: number, last: CommitAttempt | undefined): boolean {
    if (last === undefined && offset === -1) return true
    const attempt = this.#attempts[offset - 1]
    if (attempt === undefined || attempt.fate === 'refused') return false
    if (last === undefined || attempt === last || isAfter(attempt, last)) return true
    const isSameMember = attempt.memberId !== undefined && attempt.memberId === last.memberId
    return attempt.fate === 'unknown' && (attempt.generation >= last.generation || isSameMember)
  }

  #regress(offset: number, last: CommitAttempt | undefined): Violation {
    const attempt = this.#attempts[offset - 1]
    const what = attempt === undefined ? `offset ${offset}, which was never committed,` : describe(attempt)
    const known = last === undefined ? 'nothing was committed' : `the latest commit is ${describe(last)}`
    return new Violation('C3', `${this.#name}: ${what} was read, although ${known}`)
  }
}

const describe = ({ offset, generation, nodeId, fate }: CommitAttempt): string =>
  `offset ${offset} (generation ${generation}, ${fate} at node ${nodeId})`

function isAfter(one: CommitAttempt, other: CommitAttempt): boolean {
  return one.generation === other.generation ? one.offset > other.offset : one.generation > other.generation
}
