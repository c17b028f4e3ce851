import type { Message } from '../pgoutput.ts'

/** What the waiting messages may hold, counting a fixed overhead for each. */
const CHARACTERS_MAX = 4 << 20
const MESSAGE_CHARACTERS = 200
/** The stream reports its position as soon as it is idle, so this limit is reached only if it hangs. */
const EMPTY_TAKES_MAX = 3

export interface Messages {
  take(): Promise<Message[]>
}

function sizeOf(messages: readonly Message[]): number {
  let size = MESSAGE_CHARACTERS * messages.length
  for (const message of messages)
    if ('after' in message) for (const text of [message.before, message.after].flat()) size += text?.length ?? 0
  return size
}

/** Lets a reader see a limited part of the stream before its turn. */
export class LookAhead {
  readonly #stream: Messages
  readonly #batches: { readonly messages: Message[]; readonly size: number }[] = []
  #size = 0
  /** Every commit before this position has arrived. */
  #lsn = 0

  constructor(stream: Messages) {
    this.#stream = stream
  }

  get waiting(): Message[] {
    return this.#batches.flatMap(({ messages }) => messages)
  }

  async take(): Promise<Message[]> {
    const batch = this.#batches.shift()
    this.#size -= batch?.size ?? 0
    return batch?.messages ?? this.#receive()
  }

  putBack(messages: Message[]): void {
    if (messages.length > 0) this.#batches.unshift(this.#counted(messages))
  }

  /** Returns false if the position is too far ahead. */
  async reach(lsn: number): Promise<boolean> {
    for (let emptyTakes = 0; this.#lsn < lsn && this.#size < CHARACTERS_MAX && emptyTakes < EMPTY_TAKES_MAX;) {
      const messages = await this.#receive()
      if (messages.length === 0) emptyTakes++
      else this.#batches.push(this.#counted(messages))
    }
    return this.#lsn >= lsn
  }

  async #receive(): Promise<Message[]> {
    const messages = await this.#stream.take()
    const last = messages.findLast((message) => message.tag === 'commit' || message.tag === 'keepalive')
    this.#lsn = Math.max(this.#lsn, last?.lsn ?? 0)
    return messages
  }

  #counted(messages: Message[]): { messages: Message[]; size: number } {
    const size = sizeOf(messages)
    this.#size += size
    return { messages, size }
  }
}
