// The website. It writes each click to the topic `clicks`, and computes recommendations with SQL over that topic.
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'
import { recommend } from './recommend.js'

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

/** Maps the connection of each open page to its visitor. */
const openPages = new Map()

// The pages take turns, because a broker runs only a few queries at a time.
async function updatePages() {
  for (;;) {
    for (const [page, visitor] of openPages) {
      await recommend(visitor).then((result) => page.write(`data: ${JSON.stringify(result)}\n\n`), console.error)
    }
    await pause(500, undefined, { ref: false })
  }
}
void updatePages()

async function answer(request, response) {
  const { pathname, searchParams } = new URL(request.url, 'http://localhost')
  if (request.method === 'POST' && pathname === '/clicks') {
    const { visitor, film } = await json(request)
    // Records cannot be changed later, so input is validated before it is written.
    if (typeof visitor !== 'string' || !Number.isInteger(film) || !films[film])
      return void response.writeHead(400).end()
    // The visitor is the key, so a visitor's clicks go to one partition and stay in order.
    await producer.send({ topic: 'clicks', messages: [{ key: visitor, value: String(film) }] })
    response.writeHead(204).end()
  } else if (pathname === '/live') {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    openPages.set(response, searchParams.get('visitor') ?? '')
    response.on('close', () => openPages.delete(response))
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
  await producer.disconnect()
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
