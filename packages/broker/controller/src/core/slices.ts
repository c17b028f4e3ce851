import type { MetadataRecord } from '@gregor/metadata'
import { type Operation, REQUEST_RECORDS_MAX, SLICE_RECORDS_MAX } from './outcome.ts'
import type { ControllerState, OperationContext } from './state.ts'

/** Items of a request that are decided in one turn of the event loop. */
const SLICE_ITEMS_MAX = 16

/** Decides one item of a request, which may cause at most `recordsLeft` records. */
type DecideItem<Item> = (item: Item, recordsLeft: number) => readonly MetadataRecord[]

export interface LongRequest<Item, Response> {
  readonly items: readonly Item[]
  /** Called for each slice, with the current state. */
  readonly begin: (state: ControllerState, context: OperationContext) => DecideItem<Item>
  /** The response, after all items are decided. */
  readonly response: () => Response
}

/**
 * Decides a request with thousands of independent items in slices. Heartbeats and other requests are handled in between. The
 * operation remembers its position, so an instance serves one request only.
 */
export function inSlices<Item, Response>({ items, begin, response }: LongRequest<Item, Response>): Operation<Response> {
  let decided = 0
  let recordsLeft = REQUEST_RECORDS_MAX
  const next: Operation<Response> = (state, context) => {
    const decide = begin(state, context)
    const records: MetadataRecord[] = []
    const end = Math.min(decided + SLICE_ITEMS_MAX, items.length)
    while (decided < end && records.length < SLICE_RECORDS_MAX) {
      const caused = decide(items[decided++]!, recordsLeft)
      recordsLeft -= caused.length
      for (const record of caused) records.push(record)
    }
    return { records, response: response(), ...(decided < items.length && { rest: next }) }
  }
  return next
}
