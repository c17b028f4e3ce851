// The website. It writes each click to the topic `clicks`, and trains the recommender by consuming that topic.
import { randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { Kafka, logLevel } from 'kafkajs'
import { createRecommender } from './recommender.js'

const port = Number(process.env.PORT ?? 8080)
const films = JSON.parse(await readFile(new URL('films.json', import.meta.url), 'utf8'))
const kafka = new Kafka({
  clientId: 'film-site',
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.ERROR
})

const admin = kafka.admin()
await admin.connect()
if (!(await admin.listTopics()).includes('clicks')) {
  await admin.createTopics({ topics: [{ topic: 'clicks', numPartitions: 3 }] })
}
await admin.disconnect()

const producer = kafka.producer()
await producer.connect()

// The model is not persisted, so the server rereads all clicks at every start. It uses a new group and commits no
// offsets.
const consumer = kafka.consumer({ groupId: `film-site-${randomUUID()}`, maxWaitTimeInMs: 500 })
let recommender
let clicks
/** Maps the connection of each open page to its visitor. */
const openPages = new Map()
await consumer.connect()
await consumer.subscribe({ topic: 'clicks', fromBeginning: true })
// There are no committed offsets, so the consumer reads from the beginning every time it joins the group. It can rejoin
// after a long pause, such as system sleep.
consumer.on(consumer.events.GROUP_JOIN, () => {
  recommender = createRecommender()
  clicks = 0
})
// kafkajs restarts the consumer after a retriable error. After any other error the process exits, so that it never
// shows stale data.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  autoCommit: false,
  eachBatch: async ({ batch }) => {
    for (const { key, value } of batch.messages) recommender.click(String(key), Number(value))
    clicks += batch.messages.length
    for (const [page, visitor] of openPages) show(page, visitor)
  }
})

function show(page, visitor) {
  page.write(`data: ${JSON.stringify({ clicks, recommended: recommender.recommend(visitor, 6) })}\n\n`)
}

async function answer(request, response) {
  const { pathname, searchParams } = new URL(request.url, 'http://localhost')
  if (request.method === 'POST' && pathname === '/clicks') {
    const { visitor, film } = await json(request)
    // Records cannot be changed later, so input is validated before it is written.
    if (typeof visitor !== 'string' || films[film] === undefined) return void response.writeHead(400).end()
    // The visitor is the key, so a visitor's clicks go to one partition and stay in order.
    await producer.send({ topic: 'clicks', messages: [{ key: visitor, value: String(film) }] })
    response.writeHead(204).end()
  } else if (pathname === '/live') {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    openPages.set(response, searchParams.get('visitor'))
    response.on('close', () => openPages.delete(response))
    show(response, searchParams.get('visitor'))
  } else if (pathname === '/films.json') {
    response.end(JSON.stringify(films))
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
  await Promise.all([consumer.disconnect(), producer.disconnect()])
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
