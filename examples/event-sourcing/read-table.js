import { randomUUID } from 'node:crypto'

/** Reads a compacted topic from the start to its current end, and returns the last value of each key. */
export async function readTable(kafka, topic) {
  const admin = kafka.admin()
  await admin.connect()
  const offsets = await admin.fetchTopicOffsets(topic)
  await admin.disconnect()

  const table = new Map()
  const ends = new Map(offsets.filter(({ low, high }) => low !== high).map(({ partition, high }) => [partition, high]))
  if (ends.size === 0) return table
  // Every reader needs the whole table, so each uses its own group and commits no offsets.
  const consumer = kafka.consumer({ groupId: `${topic}-table-${randomUUID()}`, maxWaitTimeInMs: 500 })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error))
    const eachBatch = async ({ batch }) => {
      for (const { key, value } of batch.messages) table.set(String(key), JSON.parse(value))
      if (BigInt(batch.lastOffset()) + 1n >= BigInt(ends.get(batch.partition) ?? 0)) ends.delete(batch.partition)
      if (ends.size === 0) resolve()
    }
    consumer.run({ autoCommit: false, eachBatch }).catch(reject)
  })
  await consumer.disconnect()
  return table
}
