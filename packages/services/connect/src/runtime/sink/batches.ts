import { recordSize, type TopicPartition } from '@gregor/client'
import { type KafkaRecord, ProtocolError } from '@gregor/protocol'
import type { KafkaOffset } from '../../kit/index.ts'
import { Origin } from './decoder.ts'

const BATCH_RECORDS_MAX = 2000
const BATCH_BYTES_MAX = 2 << 20

interface Fetched {
  readonly place: TopicPartition
  readonly records: Iterable<KafkaRecord>
  readonly nextOffset: number
}

export interface RawBatch {
  readonly origins: readonly Origin[]
  readonly ends: readonly KafkaOffset[]
}

/**
 * Divides the result of a poll into batches of limited size, regardless of how well the records were compressed. The
 * last batch may be empty.
 */
export function* rawBatches(fetches: readonly Fetched[]): Generator<RawBatch> {
  let origins: Origin[] = []
  let ends: KafkaOffset[] = []
  let bytes = 0
  for (const { place, records, nextOffset } of fetches) {
    try {
      for (const record of records) {
        if (origins.length >= BATCH_RECORDS_MAX || bytes >= BATCH_BYTES_MAX) {
          yield { origins, ends: [...ends, { ...place, offset: record.offset }] }
          origins = []
          ends = []
          bytes = 0
        }
        origins.push(new Origin(place, record))
        bytes += recordSize(record)
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      const where = `before offset ${nextOffset} of topic ${place.topic}, partition ${place.partition}`
      throw new Error(
        `A batch ${where} cannot be decoded: ${error.message}. To skip it, stop the connector and alter its offsets.`,
        { cause: error }
      )
    }
    ends.push({ ...place, offset: nextOffset })
  }
  yield { origins, ends }
}
