import { type ClientContext, Consumer, logPlace, offsetsAt, partitionText, retry } from '@gregor/client'
import { DataLossError, readOfHeaders, type SinkRecord, type TopicHistory } from '../../kit/index.ts'
import type { Codec } from '../task-parts.ts'
import { rawBatches } from './batches.ts'
import { decodeRecords } from './decoder.ts'

const FETCH_BYTES_MAX = 1 << 20

export const topicHistory = (kafka: ClientContext, codec: Codec): TopicHistory => ({
  bounds: (topic) =>
    retry(kafka, async () => {
      const { topicId, partitions } = await kafka.cluster.topic(topic)
      const places = partitions.map((_, partition) => ({ topic, partition }))
      const at = async (place: number) => (await offsetsAt(kafka.cluster, places, place)).map(({ offset }) => offset)
      return { topicId, starts: await at(logPlace.earliest), ends: await at(logPlace.latest) }
    }),

  async *read(topic, { topicId, starts, ends }) {
    const consumer = new Consumer(kafka, {
      readCommitted: true,
      prefetch: true,
      fetchBytesMax: FETCH_BYTES_MAX,
      topicIds: new Map([[topic, topicId]]),
      endOf: ({ partition }) => ends[partition]!,
      outOfRange: (position) => {
        throw new DataLossError(`Offset ${position.offset} of ${partitionText(position)} is no longer in the topic.`)
      }
    })
    const positions = ends.map((_, partition) => ({ topic, partition, offset: starts[partition] ?? 0 }))
    for await (const fetched of consumer.readToEnd(positions)) {
      for (const batch of rawBatches([fetched])) {
        const origins = batch.origins.filter(({ partition, offset }) => offset < ends[partition]!)
        const records: SinkRecord[] = []
        let badCount = 0
        await decodeRecords(origins, records, { codec, onBadRecord: () => Promise.resolve(void badCount++) })
        yield { records, badCount, markedCount: origins.filter(({ record }) => readOfHeaders(record.headers)).length }
      }
    }
    kafka.stopping.throwIfAborted()
  }
})
