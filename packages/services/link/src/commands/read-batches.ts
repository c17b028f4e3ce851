import { type ClientContext, fetchAt, type FetchedRecords, type FetchPosition, retry } from '@gregor/client'

const FETCH_BYTES = 1 << 20

/** Limits how much a command reads for its report. */
export interface ReadBudget {
  bytes: number
}

/** Reads a local partition up to `endOffset`. Returns the offset that was reached. */
export async function readBatches(
  local: ClientContext,
  from: FetchPosition,
  { endOffset, budget, readCommitted = false }: { endOffset: number; budget: ReadBudget; readCommitted?: boolean },
  visit: (records: FetchedRecords) => void
): Promise<number> {
  let { offset } = from
  while (offset < endOffset && budget.bytes > 0) {
    const options = { bytesMax: FETCH_BYTES, readCommitted, skipDeleted: true }
    const position = { ...from, offset }
    const { records, nextOffset } = await retry(local, () => fetchAt(local.cluster, position, options))
    if (nextOffset === offset) break
    budget.bytes -= records.bytes.length
    visit(records)
    offset = nextOffset
  }
  return offset
}
