// `npm run search -- TEXT [--minutes 60]`: searches the logs of all programs, and prints the lines that contain TEXT.
import { randomUUID } from 'node:crypto'
import { parseArgs } from 'node:util'
import { kafka } from './kafka.js'
import { printLine } from './print.js'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { minutes: { type: 'string', default: '60' } }
})
const text = positionals.join(' ').toLowerCase()

// The cluster can look up the first offset for a timestamp, so older records are not read.
const admin = kafka.admin()
await admin.connect()
const starts = await admin.fetchTopicOffsetsByTimestamp('logs', Date.now() - 60_000 * Number(values.minutes))
const ends = await admin.fetchTopicOffsets('logs')
await admin.disconnect()

/** Maps each partition to the offset at which the search ends. */
const unread = new Map()
for (const { partition, offset } of starts) {
  const { high } = ends.find((end) => end.partition === partition)
  if (BigInt(offset) < BigInt(high)) unread.set(partition, BigInt(high))
}

const found = []
let linesRead = 0
if (unread.size > 0) await read()
// Lines are in order only within a partition.
found.sort((one, other) => one.timestamp - other.timestamp)
for (const line of found) printLine(line)
console.log(`\n${found.length} of ${linesRead.toLocaleString('en')} lines contain "${text}".`)

async function read() {
  const consumer = kafka.consumer({ groupId: `search-${randomUUID()}`, maxWaitTimeInMs: 100 })
  await consumer.connect()
  await consumer.subscribe({ topic: 'logs' })
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error))
    const eachBatch = async ({ batch }) => {
      for (const { key, value, timestamp } of batch.messages) {
        linesRead++
        const line = { name: String(key), line: String(value), timestamp: Number(timestamp) }
        if (`${line.name} ${line.line}`.toLowerCase().includes(text)) found.push(line)
      }
      if (BigInt(batch.lastOffset()) + 1n >= (unread.get(batch.partition) ?? 0n)) unread.delete(batch.partition)
      if (unread.size === 0) resolve()
    }
    consumer
      .run({ autoCommit: false, eachBatch })
      .then(() => starts.forEach(({ partition, offset }) => consumer.seek({ topic: 'logs', partition, offset })))
      .catch(reject)
  })
  await consumer.disconnect()
}
