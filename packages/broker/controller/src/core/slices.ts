import { kindOf, kinds, type MetadataRecord } from '@gregor/metadata'
import { type Operation, REQUEST_RECORDS_MAX, SLICE_RECORDS_MAX } from './outcome.ts'
import type { ControllerState, OperationContext } from './state.ts'

/** Maximum number of request items processed in one event-loop iteration. */
const SLICE_ITEMS_MAX = 16

/** Processes one item of a request. The item must not produce more than `recordsLeft` records. */
type DecideItem<Item> = (item: Item, recordsLeft: number) => readonly MetadataRecord[]

export interface LongRequest<Item, Response> {
  readonly items: readonly Item[]
  readonly begin: (state: ControllerState, context: OperationContext) => DecideItem<Item>
  readonly response: () => Response
}

/**
 * Splits a request with thousands of independent items into slices, so that heartbeats and other requests can be
 * handled between slices. The operation is stateful, so each instance serves a single request.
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
      // End the slice, so that the next item sees the new feature level. Otherwise, that item could overwrite it with a
      // lower level.
      if (caused.some((one) => kindOf(one) === kinds.featureLevels)) break
    }
    return { records, response: response(), ...(decided < items.length && { rest: next }) }
  }
  return next
}
