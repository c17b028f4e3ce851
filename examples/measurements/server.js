// The chart server. It aggregates the topic `measurements` per second and pushes the results to the open pages.
import { randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { Kafka, logLevel } from 'kafkajs'
import { sumUpBySecond } from './seconds.js'

const port = Number(process.env.PORT ?? 8080)
const secondsShown = 60
const kafka = new Kafka({
  clientId: 'chart',
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.ERROR
})

const admin = kafka.admin()
await admin.connect()
if (!(await admin.listTopics()).includes('measurements')) {
  // Measurements are kept for an hour. Retention deletes only whole segments, so segments roll every ten minutes.
  const configEntries = [
    { name: 'retention.ms', value: String(60 * 60_000) },
    { name: 'segment.ms', value: String(10 * 60_000) }
  ]
  await admin.createTopics({ topics: [{ topic: 'measurements', numPartitions: 3, configEntries }] })
}
const since = await admin.fetchTopicOffsetsByTimestamp('measurements', Date.now() - secondsShown * 1000)
await admin.disconnect()

/** The recent data that a newly opened page shows. */
let recent = []
const openPages = new Set()
const add = sumUpBySecond((second) => {
  recent.push(second)
  for (const page of openPages) show(page, [second])
})

function show(page, seconds) {
  page.write(`data: ${JSON.stringify(seconds)}\n\n`)
}

// Each chart server needs all records, so it uses its own group. The server always starts reading one minute in the
// past, so it commits no offsets.
const consumer = kafka.consumer({ groupId: `chart-${randomUUID()}`, maxWaitTimeInMs: 500 })
await consumer.connect()
await consumer.subscribe({ topic: 'measurements' })
// kafkajs restarts the consumer after a retriable error. After any other error the process exits, so that it never
// shows a frozen chart.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  autoCommit: false,
  eachBatch: async ({ batch }) => {
    for (const { key, value, timestamp } of batch.messages) add(String(key), Number(timestamp), Number(value))
    const newest = Math.max(...recent.map(({ second }) => second))
    recent = recent.filter(({ second }) => second > newest - secondsShown)
  }
})
for (const { partition, offset } of since) consumer.seek({ topic: 'measurements', partition, offset })

async function answer(request, response) {
  const { pathname } = new URL(request.url, 'http://localhost')
  if (pathname === '/live') {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    openPages.add(response)
    response.on('close', () => openPages.delete(response))
    show(response, recent)
  } else if (pathname === '/') {
    response.end(await readFile(new URL('page.html', import.meta.url)))
  } else response.writeHead(404).end()
}

const server = createServer((request, response) => {
  answer(request, response).catch((error) => {
    console.error(error)
    response.writeHead(500).end()
  })
})
server.listen(port, '127.0.0.1', () => console.log(`Open http://localhost:${port}`))

async function stop() {
  server.close()
  server.closeAllConnections()
  await consumer.disconnect()
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
