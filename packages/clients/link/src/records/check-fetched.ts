import { yieldToEventLoop } from '@gregor/base'
import {
  batchBytesOf,
  ErrorCode,
  hasValidCrc,
  hasWholeBatch,
  prepareBatchQuickly,
  storedBatchRules
} from '@gregor/protocol'
import type { FetchResponse, PartitionData } from '@gregor/protocol/messages/fetch'
import type { LinkPorts } from '../ports.ts'
import { isOldFormat } from './core/batches.ts'

const SLICE_MS = 4

/** Kafka accepts larger batches and timestamps than Gregor does. They are no sign of damage, and must not stop a link. */
const BEYOND_LIMITS: ReadonlySet<number> = new Set([ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_TIMESTAMP])

/** The first invalid batch in a partition's fetched records. */
export interface InvalidBatch {
  readonly position: number
  readonly reason: string
}

/** Checks the records of every fetched batch, and raises a largest timestamp that is too low in place. */
export async function checkFetched(
  ports: Pick<LinkPorts, 'clock' | 'scheduler' | 'prepareBatch'>,
  { responses }: Pick<FetchResponse, 'responses'>
): Promise<ReadonlyMap<PartitionData, InvalidBatch>> {
  const invalid = new Map<PartitionData, InvalidBatch>()
  let sliceEndMs = ports.clock.monotonicMs() + SLICE_MS
  for (const data of responses.flatMap(({ partitions }) => partitions)) {
    for (const { position, batch } of wholeBatches(data.records)) {
      if (ports.clock.monotonicMs() > sliceEndMs) {
        await yieldToEventLoop(ports)
        sliceEndMs = ports.clock.monotonicMs() + SLICE_MS
      }
      // Correcting the header computes a new CRC, which would hide the damage.
      if (!hasValidCrc(batch)) {
        invalid.set(data, { position, reason: 'the batch does not match its CRC' })
        break
      }
      const prepared =
        prepareBatchQuickly(batch, storedBatchRules) ?? (await ports.prepareBatch(batch, storedBatchRules))
      if (prepared.ok && prepared.value !== batch) prepared.value.copy(batch)
      if (prepared.ok || BEYOND_LIMITS.has(prepared.error.code)) continue
      invalid.set(data, { position, reason: prepared.error.message })
      break
    }
  }
  return invalid
}

function* wholeBatches(records: Buffer | null): Generator<{ readonly position: number; readonly batch: Buffer }> {
  if (records === null) return
  for (let at = 0; !isOldFormat(records, at) && hasWholeBatch(records, at); at += batchBytesOf(records, at))
    yield { position: at, batch: records.subarray(at, at + batchBytesOf(records, at)) }
}
