import { yieldToEventLoop } from '@gregor/base'
import {
  baseOffsetOf,
  batchBytesOf,
  hasValidCrc,
  hasWholeBatch,
  isBeyondCheck,
  lastOffsetOf,
  prepareBatchQuickly,
  storedBatchRules
} from '@gregor/protocol'
import type { FetchResponse, PartitionData } from '@gregor/protocol/messages/fetch'
import type { LinkPorts } from '../ports.ts'
import { isOldFormat } from './core/batches.ts'

const SLICE_MS = 4

/** The first invalid batch in a partition's fetched records. */
interface InvalidBatch {
  readonly position: number
  readonly reason: string
}

export interface Findings {
  invalid?: InvalidBatch
  /** The batches that exceed the limits of the check. They are no sign of damage, and must not stop a link. */
  readonly unverifiable: { readonly from: number; readonly to: number; readonly reason: string }[]
}

/** Checks the records of every fetched batch, and raises a largest timestamp that is too low in place. */
export async function checkFetched(
  ports: Pick<LinkPorts, 'clock' | 'scheduler' | 'prepareBatch'>,
  { responses }: Pick<FetchResponse, 'responses'>
): Promise<ReadonlyMap<PartitionData, Findings>> {
  const findings = new Map<PartitionData, Findings>()
  const findingsOf = (data: PartitionData): Findings => {
    if (!findings.has(data)) findings.set(data, { unverifiable: [] })
    return findings.get(data)!
  }
  let sliceEndMs = ports.clock.monotonicMs() + SLICE_MS
  for (const data of responses.flatMap(({ partitions }) => partitions)) {
    for (const { position, batch } of wholeBatches(data.records)) {
      if (ports.clock.monotonicMs() > sliceEndMs) {
        await yieldToEventLoop(ports)
        sliceEndMs = ports.clock.monotonicMs() + SLICE_MS
      }
      // Correcting the header computes a new CRC, which would hide the damage.
      if (!hasValidCrc(batch)) {
        findingsOf(data).invalid = { position, reason: 'the batch does not match its CRC' }
        break
      }
      const prepared =
        prepareBatchQuickly(batch, storedBatchRules) ?? (await ports.prepareBatch(batch, storedBatchRules))
      if (prepared.ok && prepared.value !== batch) prepared.value.copy(batch)
      if (prepared.ok) continue
      const reason = prepared.error.message
      if (!isBeyondCheck(prepared.error)) {
        findingsOf(data).invalid = { position, reason }
        break
      }
      findingsOf(data).unverifiable.push({ from: baseOffsetOf(batch), to: lastOffsetOf(batch) + 1, reason })
    }
  }
  return findings
}

function* wholeBatches(records: Buffer | null): Generator<{ readonly position: number; readonly batch: Buffer }> {
  if (records === null) return
  for (let at = 0; !isOldFormat(records, at) && hasWholeBatch(records, at); at += batchBytesOf(records, at))
    yield { position: at, batch: records.subarray(at, at + batchBytesOf(records, at)) }
}
