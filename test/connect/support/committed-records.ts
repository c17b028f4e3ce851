import { Kafka, logLevel } from 'kafkajs'

export interface RawRecord {
  readonly key: string | null
  readonly value: string | null
  readonly headers: Readonly<Record<string, string>>
}

/** Collects the committed records of existing topics with an independent client, without parsing their numbers. */
export async function followTopics(bootstrap: string, topics: readonly string[]) {
  const records = new Map(topics.map((topic) => [topic, [] as RawRecord[]]))
  const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, connectionTimeout: 30_000 })
  const consumer = kafka.consumer({ groupId: `follow-${topics[0]}`, maxWaitTimeInMs: 100 })
  const lastOffsets = new Map<string, number>()
  await consumer.subscribe({ topics: [...topics], fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachBatch: async ({ batch }) => {
      const place = `${batch.topic} ${batch.partition}`
      for (const { offset, key, value, headers = {} } of batch.messages) {
        // After a leader change, kafkajs rejoins its group and starts from the beginning.
        if (Number(offset) <= (lastOffsets.get(place) ?? -1)) continue
        lastOffsets.set(place, Number(offset))
        records.get(batch.topic)!.push({
          key: key?.toString() ?? null,
          value: value?.toString() ?? null,
          headers: Object.fromEntries(Object.entries(headers).map(([name, bytes]) => [name, String(bytes)]))
        })
      }
    }
  })
  return { records, stop: () => consumer.disconnect() }
}
