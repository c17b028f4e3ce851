import { partitionText } from '@gregor/client'
import { RecordError } from '@gregor/data'
import type { KafkaOffset, SinkBatch, SinkRecord } from '../../kit/index.ts'
import type { BadRecord } from '../bad-records.ts'
import type { PlacedRecord } from '../output-topics.ts'
import type { TaskParts } from '../task-parts.ts'
import type { RawBatch } from './batches.ts'
import { decodeRecords } from './decoder.ts'

interface Stop {
  readonly position: KafkaOffset
  readonly error: RecordError
}

export interface DecodedBatch {
  readonly batch: SinkBatch
  readonly letters: readonly PlacedRecord[]
  /** The bad records that are not tolerated. The batch ends before them in their partitions. */
  readonly stops: Iterable<Stop>
}

/** Decodes a sink's batches, and applies `errors.tolerance` to the records that cannot be decoded. */
export class BatchDecoder {
  readonly #parts: Pick<TaskParts, 'codec' | 'badRecords'>
  /** The last tolerated record of each partition. A held partition is read again, but needs no second dead letters. */
  readonly #tolerated = new Map<string, number>()

  constructor(parts: Pick<TaskParts, 'codec' | 'badRecords'>) {
    this.#parts = parts
  }

  async decode({ origins, ends }: RawBatch): Promise<DecodedBatch> {
    const { codec, badRecords } = this.#parts
    const records: SinkRecord[] = []
    const letters: PlacedRecord[] = []
    const stops = new Map<string, Stop>()
    const onBadRecord = async (bad: BadRecord): Promise<void> => {
      const { topic, partition, offset } = bad.from as KafkaOffset
      const place = partitionText({ topic, partition })
      if (stops.has(place) || offset <= (this.#tolerated.get(place) ?? -1)) return
      try {
        letters.push(...(await badRecords.handle(bad)))
        this.#tolerated.set(place, offset)
      } catch (error) {
        if (!(error instanceof RecordError)) throw error
        stops.set(place, { position: { topic, partition, offset }, error })
      }
    }
    await decodeRecords(origins, records, { codec, onBadRecord })
    if (stops.size === 0) return { batch: { records, ends }, letters, stops: [] }
    const stopOf = (place: KafkaOffset): KafkaOffset | undefined => stops.get(partitionText(place))?.position
    const batch = {
      records: records.filter(({ origin }) => origin.offset < (stopOf(origin)?.offset ?? Infinity)),
      ends: ends.map((end) => stopOf(end) ?? end)
    }
    return { batch, letters, stops: stops.values() }
  }
}
