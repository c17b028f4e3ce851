import type { CallRequest } from '@gregor/rpc'

type Attempt = Pick<CallRequest, 'term' | 'givenUp'>

interface Sender {
  givenUp: number
  readonly running: Map<Promise<unknown>, Attempt>
}

/**
 * Keeps an attempt that its sender gave up from taking effect after the retry, where it could undo a later change. Such
 * an attempt may still be in the network, or still be running. A fence serves one term and refuses attempts that were
 * meant for another, because it does not know what the controllers of other terms have acknowledged.
 */
export class AttemptFence {
  readonly term: number
  readonly #senders = new Map<string, Sender>()

  constructor(term: number) {
    this.term = term
  }

  /** Runs `serve` once the sender's outdated attempts have ended. Returns undefined if this attempt is outdated. */
  admit<Response>(
    incarnationId: string,
    attempt: Attempt,
    serve: () => Promise<Response>
  ): Promise<Response> | undefined {
    const sender: Sender = this.#senders.get(incarnationId) ?? { givenUp: 0, running: new Map() }
    if (attempt.term !== this.term || attempt.givenUp < sender.givenUp) return undefined
    sender.givenUp = attempt.givenUp
    this.#senders.set(incarnationId, sender)
    const outdated = [...sender.running].flatMap(([call, { givenUp }]) => (givenUp < attempt.givenUp ? [call] : []))
    const call = outdated.length === 0 ? serve() : Promise.allSettled(outdated).then(serve)
    sender.running.set(call, attempt)
    return call.finally(() => sender.running.delete(call))
  }
}
