import { partitionText } from '@gregor/client'
import { RecordError } from '@gregor/data'
import type { KafkaOffset, SinkBatch, SinkRecord } from '../../kit/index.ts'

export interface HalvingPorts {
  readonly write: (batch: SinkBatch) => Promise<void>
  /** Resolves when it is safe to commit an offset beyond the record. */
  readonly reject: (record: SinkRecord, error: RecordError) => Promise<void>
}

/** Writes a batch in order. After a RecordError, it writes each half separately, until it has found the bad records. */
export async function writeHalving(batch: SinkBatch, ports: HalvingPorts): Promise<void> {
  const { records, ends } = batch
  try {
    return await ports.write(batch)
  } catch (error) {
    if (!(error instanceof RecordError) || records.length === 0) throw error
    if (records.length === 1) {
      await ports.reject(records[0]!, error)
      return ports.write({ records: [], ends })
    }
  }
  const first = records.slice(0, records.length >>> 1)
  await writeHalving({ records: first, ends: endsOf(first) }, ports)
  await writeHalving({ records: records.slice(first.length), ends }, ports)
}

/** Returns the offset after the last record of each partition. */
export function endsOf(records: readonly SinkRecord[]): KafkaOffset[] {
  const last = new Map(records.map(({ origin }) => [partitionText(origin), origin]))
  return Array.from(last.values(), ({ topic, partition, offset }) => ({ topic, partition, offset: offset + 1 }))
}
