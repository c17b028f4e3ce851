// Takes the screenshot for docs/start/sql-tutorial.md. It runs that page's query on two minutes of fake page views.
//   npm run build && node scripts/generate/sql-screenshot.mjs
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import kafkajs from 'kafkajs'
import { layOutCluster, startLocalCluster } from '../../packages/apps/server/dist/index.js'
import { freePortRange } from '../bench/ports.mjs'
import { launchChromium } from '../tools/chromium.mjs'
import { saveScreenshot } from './save-screenshot.mjs'

const docs = fileURLToPath(new URL('../../docs', import.meta.url))
const [, query] = /```sql\n(.*?)\n```/s.exec(await readFile(join(docs, 'start/sql-tutorial.md'), 'utf8'))
const folder = await mkdtemp(join(tmpdir(), 'gregor-screenshots-'))
const port = await freePortRange(3)
const ports = { kafka: port, rpc: port + 1, admin: port + 2 }
const layout = layOutCluster({ host: '127.0.0.1', folder, count: 1, ports })
const cluster = await startLocalCluster({ layout, onLine: () => {} })
try {
  await cluster.ready(60_000)
  await writeViews()
  await photograph()
} finally {
  await cluster.stop(5000)
  await rm(folder, { recursive: true, force: true })
}

async function writeViews() {
  const pages = ['/pricing', '/docs', '/docs', '/home', '/home', '/home']
  const startMs = Math.floor(Date.now() / 5000) * 5000 - 120_000
  const messages = Array.from({ length: 600 }, (_, index) => ({
    value: JSON.stringify({ page: pages[Math.floor(Math.random() * pages.length)] }),
    timestamp: String(startMs + index * 200)
  }))
  const producer = new kafkajs.Kafka({ brokers: [cluster.bootstrap], logLevel: kafkajs.logLevel.NOTHING }).producer()
  await producer.connect()
  await producer.send({ topic: 'pageviews', messages })
  await producer.disconnect()
}

async function photograph() {
  const browser = await launchChromium()
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
    await page.goto(`http://127.0.0.1:${ports.admin}/console/#/sql?live&q=${encodeURIComponent(query)}`)
    await page.getByRole('button', { name: 'Run' }).click()
    await page.getByRole('img', { name: /^Line chart/ }).waitFor()
    await page.mouse.move(0, 0)
    await saveScreenshot(page, join(docs, 'images/console-sql.png'))
  } finally {
    await browser.close()
  }
}
