import { yieldToEventLoop, type Scheduler } from '@gregor/base'

/** The number of items processed per event-loop iteration. */
const CHUNK_ITEMS = 50

/** Like `items.map`, but works in chunks, so that a request with thousands of items does not block the event loop. */
export async function mapInChunks<Item, Result>(
  scheduler: Scheduler,
  items: readonly Item[],
  transform: (item: Item) => Result
): Promise<Result[]> {
  const results: Result[] = []
  for (const item of items) {
    if (results.length > 0 && results.length % CHUNK_ITEMS === 0) await yieldToEventLoop({ scheduler })
    results.push(transform(item))
  }
  return results
}
