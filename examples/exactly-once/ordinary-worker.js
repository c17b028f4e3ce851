// `node ordinary-worker.js STEP`: a typical worker that does not use transactions. If the worker dies after writing a
// result but before committing the offset, the next worker processes that order again.
import { Kafka, logLevel } from 'kafkajs'
import { steps } from './steps.js'

const step = process.argv[2]
const { from, to, work } = steps[step]
const kafka = new Kafka({
  clientId: step,
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.NOTHING
})
const producer = kafka.producer({ idempotent: true })
const consumer = kafka.consumer({ groupId: step, sessionTimeout: 6000, heartbeatInterval: 1000, maxWaitTimeInMs: 500 })

await producer.connect()
await consumer.connect()
await consumer.subscribe({ topic: from, fromBeginning: true })
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  eachMessage: async ({ message: { key, value } }) => {
    await producer.send({ topic: to, messages: [{ key, value: JSON.stringify(work(JSON.parse(value))) }] })
  }
})

async function stop() {
  await consumer.disconnect()
  await producer.disconnect()
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
