import { HttpError } from '../http-error.ts'
import type { HttpNode, Part } from '../http-node.ts'

export class Parts {
  readonly #states = new Map<Part<unknown>, unknown>()

  of<State>(part: Part<State>, node: HttpNode): State {
    if (!this.#states.has(part)) {
      if (node.stopping.aborted) throw stops(node)
      this.#states.set(part, part.open(node))
    }
    return this.#states.get(part) as State
  }

  async close({ logger }: HttpNode): Promise<void> {
    const results = await Promise.allSettled(Array.from(this.#states, async ([part, state]) => part.close?.(state)))
    for (const result of results) {
      if (result.status === 'rejected') logger.warn({ err: result.reason }, 'an HTTP component did not stop cleanly')
    }
  }
}

export function stops({ nodeId }: HttpNode): HttpError {
  return new HttpError(503, `Broker ${nodeId} is shutting down. Send the request to another broker.`, {
    headers: { connection: 'close' }
  })
}
