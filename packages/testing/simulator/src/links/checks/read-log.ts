import { ZERO_TOPIC_ID } from '@gregor/base'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import {
  type ClientContext,
  fetchAt,
  KafkaError,
  logPlace,
  offsetsAt,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { batchesOf, isControl, type KafkaRecord, recordsOf } from '@gregor/protocol'
import { Violation } from '../../types.ts'
import { idOf } from '../ledger.ts'

/** A partition as a consumer sees it. */
export interface ReadLog {
  readonly start: number
  readonly end: number
  /** A description of each record and transaction marker, by offset. */
  readonly entries: ReadonlyMap<number, string>
  /** All records, including those of aborted and open transactions. */
  readonly records: readonly KafkaRecord[]
  /** The records that a consumer with `read_committed` receives. */
  readonly visible: readonly KafkaRecord[]
  readonly stableEnd: number
}

const BYTES_MAX = 1 << 20

/** Rejects with a KafkaError if the high watermark is below `endAtLeast`. */
export async function readLog({ cluster }: ClientContext, place: TopicPartition, endAtLeast = 0): Promise<ReadLog> {
  const boundary = async (which: number): Promise<number> => (await offsetsAt(cluster, [place], which))[0]!.offset
  const [start, end] = [await boundary(logPlace.earliest), await boundary(logPlace.latest)]
  if (end < endAtLeast) throw new KafkaError(`${partitionText(place)} ends at ${end}, before ${endAtLeast}`)
  const entries = new Map<number, string>()
  const records: KafkaRecord[] = []
  const visible: KafkaRecord[] = []
  let lastEpoch = -1
  for (let offset = start; offset < end;) {
    const fetched = await fetchAt(cluster, { ...place, offset }, { bytesMax: BYTES_MAX })
    if (fetched.nextOffset === offset) throw new KafkaError(`${partitionText(place)} has no batch at ${offset}`)
    const { bytes } = fetched.records
    for (const { position, attributes, leaderEpoch, producerId, producerEpoch } of batchesOf(bytes)) {
      lastEpoch = leaderEpoch
      for (const record of recordsOf(bytes, { at: position, decompressedBytesMax: BYTES_MAX })) {
        if (record.offset < offset) continue
        const what = isControl(attributes) ? `marker ${record.key!.toString('hex')}` : idOf(record)
        entries.set(
          record.offset,
          `${what} of producer ${producerId}/${producerEpoch} in epoch ${leaderEpoch} at ${record.timestamp}`
        )
        if (!isControl(attributes)) records.push(record)
      }
    }
    offset = fetched.nextOffset
  }
  let stableEnd = start
  for (let before = -1; stableEnd > before && stableEnd < end;) {
    const fetched = await fetchAt(
      cluster,
      { ...place, offset: stableEnd },
      { bytesMax: BYTES_MAX, readCommitted: true }
    )
    visible.push(...fetched.records)
    ;[before, stableEnd] = [stableEnd, fetched.nextOffset]
  }
  await cluster.withLeader(place, async (leader) => {
    const topics = [{ name: place.topic, topicId: ZERO_TOPIC_ID }]
    const metadata = await leader.request(MetadataApi, { topics, allowAutoTopicCreation: false })
    const { leaderEpoch = lastEpoch } = metadata.topics[0]?.partitions[place.partition] ?? {}
    if (leaderEpoch < lastEpoch)
      throw new Violation(
        'K8',
        `${partitionText(place)} is in epoch ${leaderEpoch}, but has a batch of epoch ${lastEpoch}`
      )
  })
  return { start, end, entries, records, visible, stableEnd }
}
