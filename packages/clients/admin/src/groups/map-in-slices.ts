import type { Session } from '../session.ts'

const SLICE_MS = 4

/** Like `items.map(work)`, but yields to the event loop regularly, because it may run inside a broker. */
export async function mapInSlices<Item, Result>(
  { clock, pause }: Pick<Session, 'clock' | 'pause'>,
  items: readonly Item[],
  work: (item: Item) => Result
): Promise<Result[]> {
  const results: Result[] = []
  let endMs = -Infinity
  for (const item of items) {
    if (clock.monotonicMs() >= endMs) {
      await pause(0)
      endMs = clock.monotonicMs() + SLICE_MS
    }
    results.push(work(item))
  }
  return results
}
