import { type ClientContext, logPlace, offsetsAt, retry, unlessCode } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'

/** Returns an offset for each partition, by default its end, or undefined if the topic does not exist. */
export const topicOffsets = (kafka: ClientContext, topic: string, place: number = logPlace.latest) =>
  retry(kafka, async () => {
    const known = await unlessCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, kafka.cluster.topic(topic))
    if (known === undefined) return undefined
    const places = known.partitions.map((_, partition) => ({ topic, partition }))
    const offsets = (await offsetsAt(kafka.cluster, places, place)).map(({ offset }) => offset)
    return { topicId: known.topicId, offsets }
  })
