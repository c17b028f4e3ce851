// Prints all log lines and alerts as they arrive.
import { randomUUID } from 'node:crypto'
import { kafka } from './kafka.js'
import { printAlert, printLine } from './print.js'

// Every watcher sees all new records, so each uses its own group and commits no offsets.
const consumer = kafka.consumer({ groupId: `watch-${randomUUID()}`, maxWaitTimeInMs: 500 })
await consumer.connect()
await consumer.subscribe({ topics: ['logs', 'alerts'] })
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, message: { key, value, timestamp } }) => {
    const print = topic === 'alerts' ? printAlert : printLine
    print({ name: String(key), line: String(value), timestamp: Number(timestamp) })
  }
})

const stop = () => consumer.disconnect()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
