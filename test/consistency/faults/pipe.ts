import type { Socket } from 'node:net'

/** The network conditions for traffic from one broker to another. They can change while connections are open. */
export interface Way {
  /**
   * If true, the link delivers nothing. Buffered bytes arrive once the link is restored, as after a network partition.
   */
  held: boolean
  /** The added latency. */
  delayMs: number
}

const queuedBytesMax = 1 << 20

/** One direction of a proxied connection. The link's delay applies to both the data and the end of the stream. */
export class Pipe {
  readonly #way: Way
  readonly #source: Socket
  #target: Socket | undefined
  readonly #queue: { readonly bytes: Buffer | undefined; readonly dueMs: number }[] = []
  #queuedBytes = 0
  #timer: NodeJS.Timeout | undefined

  constructor(way: Way, source: Socket) {
    this.#way = way
    this.#source = source
    source.on('data', (bytes: Buffer) => this.#enqueue(bytes))
    source.on('error', () => {})
    source.on('close', () => this.#enqueue(undefined))
  }

  /** Sets the destination socket once it is connected. */
  deliverTo(target: Socket): void {
    this.#target = target
    target.on('drain', () => this.pump())
    this.pump()
  }

  /** Must be called when the link's conditions change. */
  pump(): void {
    clearTimeout(this.#timer)
    const nowMs = performance.now()
    for (let first = this.#queue[0]; first !== undefined && this.#isOpen; first = this.#queue[0]) {
      if (first.dueMs > nowMs) {
        this.#timer = setTimeout(() => this.pump(), first.dueMs - nowMs)
        return
      }
      this.#queue.shift()
      this.#deliver(first.bytes)
    }
    if (this.#queuedBytes < queuedBytesMax) this.#source.resume()
  }

  get #isOpen(): boolean {
    return !this.#way.held && this.#target !== undefined && !this.#target.writableNeedDrain
  }

  #enqueue(bytes: Buffer | undefined): void {
    this.#queue.push({ bytes, dueMs: performance.now() + this.#way.delayMs })
    this.#queuedBytes += bytes?.length ?? 0
    if (this.#queuedBytes >= queuedBytesMax) this.#source.pause()
    this.pump()
  }

  #deliver(bytes: Buffer | undefined): void {
    this.#queuedBytes -= bytes?.length ?? 0
    if (bytes === undefined) this.#target!.destroySoon()
    else if (!this.#target!.destroyed) this.#target!.write(bytes)
  }
}
