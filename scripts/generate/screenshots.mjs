// Takes the screenshots for docs/operate/console.md. Three brokers stream flight data (npm package vega-datasets) for a
// few minutes. One consumer stops early, so that the overview has a problem to show.
//   npm run build && node scripts/generate/screenshots.mjs [MINUTES]
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import kafkajs from 'kafkajs'
import { layOutCluster, startLocalCluster } from '../../packages/apps/server/dist/index.js'
import { freePortRange } from '../bench/ports.mjs'
import { launchChromium } from '../tools/chromium.mjs'
import { saveScreenshot } from './save-screenshot.mjs'

const seconds = Number(process.argv[2] ?? 4) * 60
const images = fileURLToPath(new URL('../../docs/images', import.meta.url))
const flights = JSON.parse(
  await readFile(new URL('../data/flights-20k.json', import.meta.resolve('vega-datasets')), 'utf8')
)
const folder = await mkdtemp(join(tmpdir(), 'gregor-screenshots-'))
const port = await freePortRange(9)
const ports = { kafka: port, rpc: port + 3, admin: port + 6 }
const url = `http://127.0.0.1:${ports.admin}/console/`

const layout = layOutCluster({ host: '127.0.0.1', folder, count: 3, ports })
const cluster = await startLocalCluster({ layout, onLine: () => {} })
const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })
const clients = []
try {
  await cluster.ready(60_000)
  const admin = await connected(kafka.admin())
  const topics = ['flights', 'delays'].map((topic) => ({ topic, numPartitions: 6, replicationFactor: 3 }))
  await admin.createTopics({ topics, timeout: 30_000 })
  await consume('departure-board', 'flights')
  const refunds = await consume('refunds', 'delays')
  const producer = await connected(kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner }))
  // Brokers start measuring group lag after the first overview request.
  await fetch(`${url}api/overview`)
  await produce(producer, seconds * 0.4)
  await refunds.disconnect()
  await produce(producer, seconds * 0.6)
  await Promise.all([produce(producer, 20), photograph()])
} finally {
  await Promise.allSettled(clients.map((client) => client.disconnect()))
  await cluster.stop(5000)
  await rm(folder, { recursive: true, force: true })
}

async function connected(client) {
  clients.push(client)
  await client.connect()
  return client
}

async function consume(groupId, topic) {
  const consumer = await connected(kafka.consumer({ groupId }))
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachBatch: async () => {} })
  return consumer
}

/** Writes one day's flights every second, and advances to the next day every ten seconds. */
async function produce(producer, forSeconds) {
  const days = [...new Set(flights.map(({ date }) => date.slice(0, 10)))]
  const message = (flight) => ({ key: flight.origin, value: JSON.stringify(flight), headers: { source: 'timetable' } })
  for (let second = 0; second < forSeconds; second++) {
    const ofDay = flights.filter(({ date }) => date.startsWith(days[Math.floor(second / 10) % days.length]))
    const topicMessages = [
      { topic: 'flights', messages: ofDay.map(message) },
      { topic: 'delays', messages: ofDay.filter(({ delay }) => delay > 0).map(message) }
    ]
    await Promise.all([producer.sendBatch({ topicMessages }), pause(1000)])
  }
}

async function photograph() {
  const browser = await launchChromium()
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 660 } })
    const save = (name, colours) => saveScreenshot(page, join(images, `console-${name}.png`), colours)
    await page.goto(url)
    await page.getByText(/^Group refunds is .* behind/).waitFor()
    await save('overview', 32)
    await page.emulateMedia({ colorScheme: 'dark' })
    await page.setViewportSize({ width: 1280, height: 900 })
    await page.goto(`${url}#/topics/flights`)
    await page.locator('[data-row] [aria-expanded]').nth(1).click()
    await page.locator('pre').first().waitFor()
    // The console needs two samples before it can show a topic's rate.
    await page.locator('.facts', { hasText: /Records\/s\s*\d/ }).waitFor()
    await save('records')
  } finally {
    await browser.close()
  }
}
