import type { Message } from '../pgoutput.ts'

/** Lets one loop serve both the stream and the reads, by making the wait for messages optional and interruptible. */
export class Inbox {
  #isTaking = false
  #arrived: { messages: Message[] } | { error: unknown } | undefined
  #wake: (() => void) | undefined

  readonly wake = (): void => this.#wake?.()

  async take(stream: { take(): Promise<Message[]> }, isWaiting: boolean): Promise<Message[]> {
    if (!this.#isTaking) {
      this.#isTaking = true
      void stream
        .take()
        .then(
          (messages) => (this.#arrived = { messages }),
          (error: unknown) => (this.#arrived = { error })
        )
        .then(this.wake)
    }
    if (isWaiting && !this.#arrived) await new Promise<void>((resolve) => (this.#wake = resolve))
    const arrived = this.#arrived
    if (!arrived) return []
    if ('error' in arrived) throw arrived.error
    this.#arrived = undefined
    this.#isTaking = false
    return arrived.messages
  }
}
