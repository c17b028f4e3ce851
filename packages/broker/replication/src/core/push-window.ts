import { Offset } from '@gregor/base'

/** Bytes on their way to a follower, up to `endOffset`. */
interface Sent {
  readonly endOffset: Offset
  bytes: number
  readonly catchUp: boolean
  readonly atMs: number
}

/** Bytes under way: all, and those for a follower that catches up. */
export interface WindowBytes {
  readonly total: number
  readonly catchUp: number
}

/** The pushes of one partition that are not acknowledged yet, in order. */
export class PushWindow {
  #sent: Sent[] = []
  #head = 0
  #total = 0
  #catchUp = 0

  /** Pushes under way. */
  get pushes(): number {
    return this.#sent.length - this.#head
  }

  /** When the oldest push in flight was sent. */
  get oldestSentMs(): number | undefined {
    return this.#sent[this.#head]?.atMs
  }

  /** When the newest push in flight was sent. */
  get newestSentMs(): number | undefined {
    return this.#sent.at(-1)?.atMs
  }

  /** Bytes under way. */
  get bytes(): WindowBytes {
    return { total: this.#total, catchUp: this.#catchUp }
  }

  sent(endOffset: Offset, bytes: number, catchUp: boolean, atMs: number): void {
    this.#sent.push({ endOffset, bytes, catchUp, atMs })
    this.#total += bytes
    if (catchUp) this.#catchUp += bytes
  }

  /** The follower has flushed everything below this offset. Returns the bytes that this frees. */
  acknowledge(flushedOffset: Offset): WindowBytes {
    const before = this.bytes
    while (this.#head < this.#sent.length && this.#sent[this.#head]!.endOffset <= flushedOffset) {
      const { bytes, catchUp } = this.#sent[this.#head++]!
      this.#total -= bytes
      if (catchUp) this.#catchUp -= bytes
    }
    this.#compact()
    return { total: before.total - this.#total, catchUp: before.catchUp - this.#catchUp }
  }

  /** Counts the bytes of pushes from before `beforeMs` no longer, though they are under way. Returns what this frees. */
  discount(beforeMs: number): WindowBytes {
    const before = this.bytes
    for (let at = this.#head; at < this.#sent.length && this.#sent[at]!.atMs < beforeMs; at++) {
      const sent = this.#sent[at]!
      this.#total -= sent.bytes
      if (sent.catchUp) this.#catchUp -= sent.bytes
      sent.bytes = 0
    }
    return { total: before.total - this.#total, catchUp: before.catchUp - this.#catchUp }
  }

  /** The session is over: frees everything. */
  clear(): WindowBytes {
    return this.acknowledge(Offset(Number.MAX_SAFE_INTEGER))
  }

  #compact(): void {
    if (this.#head === this.#sent.length) {
      this.#sent = []
      this.#head = 0
    } else if (this.#head > 256 && this.#head * 2 > this.#sent.length) {
      this.#sent = this.#sent.slice(this.#head)
      this.#head = 0
    }
  }
}
