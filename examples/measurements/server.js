// The chart server. A live SQL query aggregates the topic `measurements` per second, and the open pages get its rows.
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { Kafka, logLevel } from 'kafkajs'

const port = Number(process.env.PORT ?? 8080)
const gregor = process.env.GREGOR_URL ?? 'http://127.0.0.1:9644'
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
await admin.disconnect()

const sql = `
  SELECT _key, window_start, min(_value::DOUBLE), max(_value::DOUBLE), avg(_value::DOUBLE)
  FROM tumble(measurements, _timestamp, INTERVAL 1 SECOND)
  WHERE _timestamp > epoch_ms(${Date.now() - secondsShown * 1000})
  GROUP BY ALL`
const { body } = await fetch(`${gregor}/v1/sql?follow=true`, { method: 'POST', body: sql })

/** The recent data that a newly opened page shows. A second's row is sent again whenever it changes. */
const recent = new Map()
const openPages = new Set()
const show = (page, seconds) => page.write(`data: ${JSON.stringify(seconds)}\n\n`)

// If the query fails, the process exits, so that it never shows a frozen chart.
createInterface(Readable.fromWeb(body)).on('line', (line) => {
  const { row, error } = JSON.parse(line)
  if (error) throw new Error(error.message)
  if (!row) return
  const [key, start, low, high, average] = row
  const second = { key, second: Date.parse(start) / 1000, low, high, average }
  recent.set(`${key} ${start}`, second)
  for (const [id, old] of recent) if (old.second <= second.second - secondsShown) recent.delete(id)
  for (const page of openPages) show(page, [second])
})

async function answer(request, response) {
  const { pathname } = new URL(request.url, 'http://localhost')
  if (pathname === '/live') {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    openPages.add(response)
    response.on('close', () => openPages.delete(response))
    show(response, [...recent.values()])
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
// The query ends with its connection.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit())
