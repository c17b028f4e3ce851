// The order system. The topic `order-events` has the full history. The compacted topic `order-table` is derived from
// those events, and holds the current state of each order.
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { Kafka, logLevel } from 'kafkajs'
import { apply, canHappen, nextNumber } from './order.js'
import { readTable } from './read-table.js'

const port = Number(process.env.PORT ?? 8080)
const kafka = new Kafka({
  clientId: 'order-system',
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.ERROR
})

const admin = kafka.admin()
await admin.connect()
const existing = await admin.listTopics()
const topics = [
  // The events are the source of truth, so they are kept forever.
  { topic: 'order-events', numPartitions: 3, configEntries: [{ name: 'retention.ms', value: '-1' }] },
  // A table needs only the last value of each key, so compaction can remove the older values.
  { topic: 'order-table', numPartitions: 3, configEntries: [{ name: 'cleanup.policy', value: 'compact' }] }
].filter(({ topic }) => !existing.includes(topic))
if (topics.length > 0) await admin.createTopics({ topics })
await admin.disconnect()

/** The table is kept in memory. Loading it at startup takes one record per order instead of all events. */
const orders = await readTable(kafka, 'order-table')
const openPages = new Set()

// With idempotence, a retried request cannot duplicate or reorder events.
const producer = kafka.producer({ idempotent: true })
await producer.connect()

const consumer = kafka.consumer({ groupId: 'order-table', maxWaitTimeInMs: 500 })
await consumer.connect()
await consumer.subscribe({ topic: 'order-events', fromBeginning: true })
// kafkajs restarts the consumer after a retriable error. After any other error the process exits, so that it never
// shows stale data.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  // kafkajs commits a batch's offset after this function has updated the table and returned. If the process dies before
  // the commit, the batch is redelivered, and events that were already applied are skipped.
  eachBatch: async ({ batch }) => {
    const changed = new Map()
    for (const { key, value } of batch.messages) {
      const id = String(key)
      const before = changed.get(id) ?? orders.get(id)
      const order = apply(before, JSON.parse(value))
      if (order !== before) changed.set(id, order)
    }
    if (changed.size === 0) return
    const messages = [...changed].map(([key, order]) => ({ key, value: JSON.stringify(order) }))
    await producer.send({ topic: 'order-table', messages })
    for (const [id, order] of changed) orders.set(id, order)
    for (const page of openPages) show(page, changed)
  }
})

function show(page, some) {
  page.write(`data: ${JSON.stringify([...some])}\n\n`)
}

const files = { '/': ['page.html', 'text/html'], '/order.js': ['order.js', 'text/javascript'] }

async function answer(request, response) {
  const { pathname } = new URL(request.url, 'http://localhost')
  const [, id, state] = /^\/orders\/([\w-]+)\/(\w+)$/.exec(pathname) ?? []
  if (request.method === 'POST' && id !== undefined) {
    const order = orders.get(id)
    if (!canHappen(state, order)) return void response.writeHead(409).end(`${id} is ${order?.state ?? 'unknown'}\n`)
    const { item, cents } = await json(request)
    const details = state === 'placed' ? { item: String(item), cents: Number(cents) } : {}
    const event = { number: nextNumber(order), state, at: Date.now(), ...details }
    // The order id is the key, so all events of an order go to one partition and stay in sequence.
    await producer.send({ topic: 'order-events', messages: [{ key: id, value: JSON.stringify(event) }] })
    response.writeHead(202).end()
  } else if (pathname === '/live') {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    openPages.add(response)
    response.on('close', () => openPages.delete(response))
    show(response, orders)
  } else if (pathname in files) {
    const [file, type] = files[pathname]
    response.setHeader('content-type', type)
    response.end(await readFile(new URL(file, import.meta.url)))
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
  await producer.disconnect()
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
