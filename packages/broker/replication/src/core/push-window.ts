import { type Lease, type Offset, POOLED_BYTES_MAX } from '@gregor/base'

/** A range of bytes that is in flight to a follower and ends at `endOffset`. */
interface Sent {
  readonly endOffset: Offset
  bytes: number
  readonly catchUp: boolean
  readonly atMs: number
  /** The lease is released when the push is acknowledged, since the connection no longer needs the records. */
  lease: Lease | undefined
}

/** The total number of bytes in flight, and the portion that is catch-up traffic. */
export interface WindowBytes {
  readonly total: number
  readonly catchUp: number
}

/** The unacknowledged pushes for one partition, in order. */
export class PushWindow {
  #sent: Sent[] = []
  #head = 0
  #total = 0
  #catchUp = 0

  get pushes(): number {
    return this.#sent.length - this.#head
  }

  get oldestSentMs(): number | undefined {
    return this.#sent[this.#head]?.atMs
  }

  get newestSentMs(): number | undefined {
    return this.#sent.at(-1)?.atMs
  }

  get bytes(): WindowBytes {
    return { total: this.#total, catchUp: this.#catchUp }
  }

  sent(endOffset: Offset, bytes: number, catchUp: boolean, atMs: number, lease?: Lease): void {
    // A buffer that is too large for the pool cannot be reused, so there is no need to keep its lease.
    const isPooled = lease !== undefined && lease.bytes.length <= POOLED_BYTES_MAX
    this.#sent.push({ endOffset, bytes, catchUp, atMs, lease: isPooled ? lease : undefined })
    this.#total += bytes
    if (catchUp) this.#catchUp += bytes
  }

  /** Called when the follower has flushed everything below this offset. Returns the number of bytes freed. */
  acknowledge(flushedOffset: Offset): WindowBytes {
    const before = this.bytes
    while (this.#head < this.#sent.length && this.#sent[this.#head]!.endOffset <= flushedOffset) {
      const { bytes, catchUp, lease } = this.#sent[this.#head++]!
      lease?.release()
      this.#total -= bytes
      if (catchUp) this.#catchUp -= bytes
    }
    this.#compact()
    return { total: before.total - this.#total, catchUp: before.catchUp - this.#catchUp }
  }

  /** Stops counting the in-flight pushes that were sent before `beforeMs`. Returns the number of bytes freed. */
  discount(beforeMs: number): WindowBytes {
    const before = this.bytes
    for (let at = this.#head; at < this.#sent.length && this.#sent[at]!.atMs < beforeMs; at++) {
      const sent = this.#sent[at]!
      this.#total -= sent.bytes
      if (sent.catchUp) this.#catchUp -= sent.bytes
      sent.bytes = 0
      // This push no longer counts against the window, so leave its buffer to the garbage collector.
      sent.lease = undefined
    }
    return { total: before.total - this.#total, catchUp: before.catchUp - this.#catchUp }
  }

  /** Frees the window when the session ends. The leases are not released, as the connection may still be sending. */
  clear(): WindowBytes {
    const freed = this.bytes
    this.#sent = []
    this.#head = this.#total = this.#catchUp = 0
    return freed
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
