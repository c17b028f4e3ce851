import { Kafka, logLevel } from 'kafkajs'

export const kafka = new Kafka({
  clientId: 'logs',
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.ERROR
})

const week = 7 * 24 * 60 * 60_000
const admin = kafka.admin()
await admin.connect()
const existing = await admin.listTopics()
const missing = ['logs', 'alerts'].filter((topic) => !existing.includes(topic))
if (missing.length > 0) {
  const configEntries = [{ name: 'retention.ms', value: String(week) }]
  await admin.createTopics({ topics: missing.map((topic) => ({ topic, numPartitions: 3, configEntries })) })
}
await admin.disconnect()
