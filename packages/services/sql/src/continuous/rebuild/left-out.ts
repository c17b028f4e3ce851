import { type ClientContext, partitionText } from '@gregor/client'
import type { Plan } from '../plan/plan.ts'
import { lackedCopies, mayRead } from '../replay/copies.ts'
import { isPartlyCounted, isRebuilt, type Ledger, leftOutOf } from '../replay/ledger.ts'
import { type Portion, recordsOf } from '../run/input-partition.ts'
import type { Copy } from '../run/rejected.ts'

/**
 * The records that a stream has rejected, and whose results it has therefore never written. A build writes no results, so
 * it must keep them out of the state: there they would pass for written, and suppress for example a row of a DISTINCT.
 */
export class LeftOutRecords {
  /** A record of a table cannot be replayed, so only a build can take it in. */
  readonly topics: ReadonlySet<string>
  /** By partition and offset. The timestamp tells a record from one in an earlier topic of the same name. */
  readonly #timestamps = new Map<string, Map<number, number | undefined>>()

  constructor({ inputs }: Pick<Plan, 'inputs'>) {
    const tables = new Set(inputs.filter(({ role }) => role === 'table').map(({ table }) => table.topic))
    this.topics = new Set(inputs.map(({ table }) => table.topic).filter((topic) => !tables.has(topic)))
  }

  add({ origin, cause, timestamp }: Pick<Copy, 'origin' | 'cause' | 'timestamp'>): void {
    if (!this.topics.has(origin.topic) || isPartlyCounted(cause)) return
    const place = partitionText(origin)
    const timestamps = this.#timestamps.get(place) ?? new Map<number, number | undefined>()
    this.#timestamps.set(place, timestamps.set(origin.offset, timestamp))
  }

  offsetsIn(portion: Portion): number[] {
    const timestamps = this.#timestamps.get(partitionText(portion.partition.place))
    if (timestamps === undefined) return []
    const offsets: number[] = []
    for (const { offset, timestamp } of recordsOf(portion))
      if (timestamps.has(offset) && (timestamps.get(offset) ?? timestamp) === timestamp) offsets.push(offset)
    return offsets
  }
}

/** Returns undefined if there are none, or if the query's owner may not read their copies. */
export async function readLeftOut(
  context: ClientContext,
  topic: string,
  plan: Plan,
  ledger: Ledger
): Promise<LeftOutRecords | undefined> {
  if (leftOutOf(ledger) === 0 || plan.state.length === 0 || !(await mayRead(context, topic))) return undefined
  const records = new LeftOutRecords(plan)
  for await (const page of lackedCopies(context, topic, ledger))
    for (const copy of page) if (isRebuilt(ledger, copy) !== true) records.add(copy)
  return records
}
