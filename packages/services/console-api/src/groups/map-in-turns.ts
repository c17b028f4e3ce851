import { nextTurn } from '@gregor/base'
import type { HttpNode } from '@gregor/http'

const TURN_MS = 4

/** `items.map(work)`, which lets the broker's clients have their turn in between. */
export async function mapInTurns<Item, Result>(
  { clock, scheduler }: Pick<HttpNode, 'clock' | 'scheduler'>,
  items: readonly Item[],
  work: (item: Item, index: number) => Result
): Promise<Result[]> {
  const results: Result[] = []
  let endMs = -Infinity
  for (const item of items) {
    if (clock.monotonicMs() >= endMs) {
      await nextTurn({ scheduler })
      endMs = clock.monotonicMs() + TURN_MS
    }
    results.push(work(item, results.length))
  }
  return results
}
