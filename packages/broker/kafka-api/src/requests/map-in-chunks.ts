import { nextTurn, type Scheduler } from '@gregor/base'

/** Items that are processed in one turn of the event loop. */
const CHUNK_ITEMS = 50

/** `items.map(answer)` in chunks, so that a request about thousands of items does not block the event loop. */
export async function mapInChunks<Item, Answer>(
  scheduler: Scheduler,
  items: readonly Item[],
  answer: (item: Item) => Answer
): Promise<Answer[]> {
  const answers: Answer[] = []
  for (const item of items) {
    if (answers.length > 0 && answers.length % CHUNK_ITEMS === 0) {
      await nextTurn({ scheduler })
    }
    answers.push(answer(item))
  }
  return answers
}
