import { onAbort } from '@gregor/base'
import { type HttpNode, type HttpRequest, type Part } from '@gregor/http'
import { errors } from './errors.ts'

/** Limits concurrent requests of one kind to save memory. The returned function rejects requests over the limit. */
export function concurrencyLimit(
  limit: number | ((node: HttpNode) => number),
  what: string
): (request: Pick<HttpRequest, 'node' | 'signal'>) => void {
  const running: Part<{ count: number }> = { open: () => ({ count: 0 }) }
  return ({ node, signal }) => {
    const state = node.part(running)
    const countMax = typeof limit === 'number' ? limit : limit(node)
    if (state.count >= countMax)
      throw errors.tooMany(`This broker is already serving ${countMax} ${what}. Try again, or use another broker.`)
    state.count++
    onAbort(signal, () => state.count--)
  }
}
