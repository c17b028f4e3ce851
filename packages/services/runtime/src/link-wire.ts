import { type Scheduler, within } from '@gregor/base'
import { type Encode, KafkaError, type Wire } from '@gregor/client'

/** A Kafka protocol connection without a socket. Its frames have no size prefix. */
export interface Link {
  send(frame: Buffer): void
  close(): void
}

/** These handlers are never called synchronously while the link is being opened. */
export interface LinkHandlers {
  readonly onFrame: (frame: Buffer) => void
  readonly onEnd: (why: string) => void
}

const SIZE_BYTES = 4

/** Copies an encoded request or response into a new buffer, without the size prefix. */
export function frameOf(chunks: readonly Buffer[]): Buffer {
  return Buffer.concat(chunks).subarray(SIZE_BYTES)
}

interface LinkWireOptions {
  /** The id or the address of the broker, for error messages. */
  readonly broker: number | string
  readonly clientId: string
  readonly timeoutMs: number
  readonly scheduler: Scheduler
  readonly open: (handlers: LinkHandlers) => Link
}

export class LinkWire implements Wire {
  readonly clientId: string
  readonly #options: LinkWireOptions
  readonly #link: Link
  /** Callbacks for the pending responses, in request order. If the link closes, each is called with undefined. */
  readonly #waiting: ((frame: Buffer | undefined) => void)[] = []
  #correlationId = 0
  #whyEnded: string | undefined

  constructor(options: LinkWireOptions) {
    this.#options = options
    this.clientId = options.clientId
    this.#link = options.open({ onFrame: (frame) => this.#waiting.shift()?.(frame), onEnd: (why) => this.#end(why) })
  }

  get open(): boolean {
    return this.#whyEnded === undefined
  }

  async exchange(encode: Encode, extraMs = 0): Promise<Buffer> {
    const timeoutMs = this.#options.timeoutMs + extraMs
    this.#write(encode)
    const responded = new Promise<Buffer | undefined>((resolve) => this.#waiting.push(resolve))
    const frame = await within(this.#options.scheduler, timeoutMs, responded)
    if (frame !== undefined) return frame
    this.#end(`timed out after ${timeoutMs} ms`)
    throw this.#failure()
  }

  async send(encode: Encode): Promise<void> {
    this.#write(encode)
  }

  close(): void {
    this.#end('the request has ended')
  }

  #write(encode: Encode): void {
    if (!this.open) throw this.#failure()
    this.#link.send(frameOf(encode(++this.#correlationId)))
  }

  #end(why: string): void {
    if (!this.open) return
    this.#whyEnded = why
    this.#link.close()
    for (const resolve of this.#waiting.splice(0)) resolve(undefined)
  }

  #failure(): KafkaError {
    return new KafkaError(`broker ${this.#options.broker} did not respond: ${this.#whyEnded}`)
  }
}
