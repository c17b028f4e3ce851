// `node worker.js STEP`: performs one step for every order, exactly once. Results and offsets are written in one
// transaction, so they are committed atomically.
import { Kafka, logLevel } from 'kafkajs'
import { steps } from './steps.js'

const step = process.argv[2]
const { from, to, work } = steps[step]
const kafka = new Kafka({
  clientId: step,
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.NOTHING
})
const admin = kafka.admin()
// A killed worker's session expires after six seconds, and another worker takes over its partitions.
const consumer = kafka.consumer({ groupId: step, sessionTimeout: 6000, heartbeatInterval: 1000, maxWaitTimeInMs: 500 })

/**
 * There is one producer per input partition, with a transactional id derived from the partition. Initializing the
 * producer fences the partition's previous worker, and aborts that worker's open transaction.
 */
const producers = new Map()

async function producerFor(partition) {
  if (!producers.has(partition)) {
    const id = `${step}-${partition}`
    const producer = kafka.producer({ transactionalId: id, idempotent: true, maxInFlightRequests: 1 })
    producers.set(partition, producer)
    await producer.connect()
  }
  return producers.get(partition)
}

async function closeProducers() {
  const open = [...producers.values()]
  producers.clear()
  await Promise.all(open.map((producer) => producer.disconnect()))
}

/** Returns the offset after the last committed transaction. */
async function firstNotDone(partition) {
  const [{ partitions }] = await admin.fetchOffsets({ groupId: step, topics: [from] })
  return Number(partitions.find((each) => each.partition === partition).offset)
}

async function eachBatch({ batch }) {
  const { partition, messages } = batch
  try {
    const producer = await producerFor(partition)
    const transaction = await producer.transaction()
    // Read the offset only after fencing, because the previous worker may have committed more transactions since the
    // rebalance.
    const first = await firstNotDone(partition)
    const orders = messages.filter(({ offset }) => Number(offset) >= first)
    const results = orders.map(({ key, value }) => ({ key, value: JSON.stringify(work(JSON.parse(value))) }))
    if (results.length > 0) {
      await transaction.send({ topic: to, messages: results })
      const next = { partition, offset: String(Number(batch.lastOffset()) + 1) }
      await transaction.sendOffsets({ consumerGroupId: step, topics: [{ topic: from, partitions: [next] }] })
    }
    await transaction.commit()
  } catch (error) {
    // kafkajs retries the batch with a new producer, which also aborts this transaction.
    await closeProducers()
    throw error
  }
}

await admin.connect()
await consumer.connect()
await consumer.subscribe({ topic: from, fromBeginning: true })
// After a rebalance, other workers may have used these transactional ids.
consumer.on(consumer.events.GROUP_JOIN, () => void closeProducers())
// kafkajs restarts the consumer after a retriable error. After any other error the worker exits, and the supervisor
// starts a new worker.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({ autoCommit: false, eachBatch })

async function stop() {
  await consumer.disconnect()
  await closeProducers()
  await admin.disconnect()
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
