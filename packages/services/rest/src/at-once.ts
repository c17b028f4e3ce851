import { type HttpNode, type HttpRequest, onAbort, type Part } from '@gregor/http'
import { refusal, RestCode } from './errors.ts'

/** A limit for requests of one kind that hold memory while they wait. The result counts a request until its end, or refuses it. */
export function atOnce(
  limit: number | ((node: HttpNode) => number),
  what: string
): (request: Pick<HttpRequest, 'node' | 'signal'>) => void {
  const running: Part<{ count: number }> = { open: () => ({ count: 0 }) }
  return ({ node, signal }) => {
    const state = node.part(running)
    const countMax = typeof limit === 'number' ? limit : limit(node)
    if (state.count >= countMax)
      throw refusal(
        RestCode.tooMany,
        `This broker serves ${countMax} ${what} already. Try again, or use another broker.`
      )
    state.count++
    onAbort(signal, () => state.count--)
  }
}
