import { yieldToEventLoop, type Scheduler } from '@gregor/base'

/** The number of items processed per event-loop iteration. */
const CHUNK_ITEMS = 50

/** Like `items.map`, but in chunks, so that a request with thousands of items does not block the event loop. */
export async function mapInChunks<Item, Answer>(
  scheduler: Scheduler,
  items: readonly Item[],
  response: (item: Item) => Answer
): Promise<Answer[]> {
  const responses: Answer[] = []
  for (const item of items) {
    if (responses.length > 0 && responses.length % CHUNK_ITEMS === 0) {
      await yieldToEventLoop({ scheduler })
    }
    responses.push(response(item))
  }
  return responses
}
