import { asError } from '@gregor/base'
import type { AdminResponse } from '../node/admin/admin-responses.ts'
import type { AdminMessage } from './messages.ts'

/** Tracks metrics and health requests between a host and one of its processes. Either side can send requests. */
export class PendingRequests {
  readonly #send: (message: AdminMessage) => void
  readonly #answer: (url: string) => Promise<AdminResponse>
  readonly #waiting = new Map<number, (answer: AdminResponse | undefined) => void>()
  #nextId = 0

  constructor(send: (message: AdminMessage) => void, answer: (url: string) => Promise<AdminResponse>) {
    this.#send = send
    this.#answer = answer
  }

  /** Resolves with undefined if the other side exits first. */
  ask(url: string): Promise<AdminResponse | undefined> {
    return new Promise((resolve) => {
      this.#waiting.set(this.#nextId, resolve)
      this.#send({ type: 'ask', id: this.#nextId++, url })
    })
  }

  take(message: AdminMessage): void {
    const { id } = message
    if (message.type === 'ask') {
      void this.#answer(message.url)
        .catch((error: unknown) => ({ status: 500, text: `${asError(error).message}\n` }))
        .then((answer) => this.#send({ type: 'answer', id, answer }))
      return
    }
    this.#waiting.get(id)?.(message.answer)
    this.#waiting.delete(id)
  }

  end(): void {
    for (const resolve of this.#waiting.values()) resolve(undefined)
    this.#waiting.clear()
  }
}
