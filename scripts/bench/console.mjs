import { once } from 'node:events'
import { request } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'
import { buildRecordBatch } from '../../packages/shared/protocol/dist/index.js'
import { CreateTopicsApi } from '../../packages/shared/protocol/dist/messages/create-topics.js'
import { launchChromium } from '../tools/chromium.mjs'
import { startCluster } from './cluster.mjs'
import { withConnection } from './connection.mjs'
import { requestOf, sendBursts } from './latency.mjs'
import { medians, rounded } from './measured.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { createTopic } from './topics.mjs'

/** Many rounds are needed, because p99 often halves or doubles from one phase to the next. */
const ROUNDS = 31
const PHASE_SECONDS = 1
/**
 * The delay before each phase. The phases are very short. Without this delay, the cost of opening or closing an HTTP
 * connection would dominate the p99.
 */
const SETTLE_SECONDS = 0.2
const LONE_SCAN_SECONDS = 5
/** At 60 records per batch, this is 128 MB. */
const SCANNED_BATCHES = 8000
const RECORDS_PER_BATCH = 60
const TOPICS = 5000
const TOPICS_AT_ONCE = 500
const VISITS = 5

/** Measures how a console search affects producers on the same broker, and how long it takes to list 5,000 topics. */
export async function runConsole() {
  const cluster = await startCluster({ brokers: 1 })
  const url = `http://127.0.0.1:${cluster.adminPorts[0]}/console/`
  try {
    const scanning = await withConnection(cluster.ports[0], (connection) => besideScan(cluster, connection, url))
    await withConnection(cluster.ports[0], createManyTopics)
    return { ...scanning, ...(await topicList(url)) }
  } finally {
    await cluster.stop()
  }
}

/**
 * Produces 20,000 records per second. Phases with and without a scan alternate, so that drift in machine speed affects
 * both equally. A second phase without a scan serves as the control. Its ratio to the first would ideally be 100%, so
 * any deviation indicates the noise level.
 */
async function besideScan(cluster, connection, url) {
  const recordBytes = await fill(
    connection,
    await createTopic(cluster, { name: 'scanned', partitions: 1, replicas: 1 })
  )
  const { topicId } = await createTopic(cluster, { name: 'written', partitions: 1, replicas: 1 })
  const p99 = async (duration) => {
    const targets = [{ connection, request: requestOf(topicId, 0, 10) }]
    await sendBursts(targets, SETTLE_SECONDS)
    const latencies = await sendBursts(targets, duration)
    return latencies.toSorted((a, b) => a - b)[Math.floor(latencies.length * 0.99)]
  }
  await duringScan(url, () => p99(3))
  const rounds = []
  while (rounds.length < ROUNDS) {
    const alone = await p99(PHASE_SECONDS)
    const { result: beside, records } = await duringScan(url, () => p99(PHASE_SECONDS))
    const control = await p99(PHASE_SECONDS)
    rounds.push({
      'p99 of producers, ms': alone,
      'p99 of producers beside a scan, ms': beside,
      'p99 beside a scan, % of that without': (100 * beside) / alone,
      'p99 of the control, % of that without': (100 * control) / alone,
      'scan beside producers, MB/s': (records * recordBytes) / (SETTLE_SECONDS + PHASE_SECONDS) / 1e6
    })
  }
  const { records } = await duringScan(url, () => pause(LONE_SCAN_SECONDS * 1000))
  return { ...medians(rounds), 'scan alone, MB/s': rounded((records * recordBytes) / LONE_SCAN_SECONDS / 1e6) }
}

/** Returns the size of one record. */
async function fill(connection, { topicId }) {
  const records = buildRecordBatch({
    records: Array.from({ length: RECORDS_PER_BATCH }, (_, id) => ({
      timestamp: Date.now(),
      key: Buffer.from(`order-${id}`),
      value: Buffer.from(JSON.stringify({ id, status: 'paid', note: 'Leave it at the door. '.repeat(10) }))
    }))
  })
  const chunks = encodeProduce(topicId, [{ index: 0, records }])
  for (let sent = 0; sent < SCANNED_BATCHES; sent += 50) {
    await Promise.all(Array.from({ length: 50 }, () => sendProduce(connection, chunks)))
  }
  return records.length / RECORDS_PER_BATCH
}

/** Keeps a search running for the duration of `work`. The search text matches no record. */
async function duringScan(url, work) {
  const over = new AbortController()
  const scan = {
    range: `0:0-${SCANNED_BATCHES * RECORDS_PER_BATCH}`,
    order: 'newest',
    search: 'refunded',
    rowsMax: 50,
    bytesMax: 2 ** 30
  }
  const headers = { 'content-type': 'application/json', 'x-gregor-console': '1' }
  let records = 0
  // Avoids `fetch`, whose per-request overhead would delay the producers in this process.
  async function search() {
    for (;;) {
      const before = records
      const asked = request(`${url}api/topics/scanned/records/scan`, { method: 'POST', headers, signal: over.signal })
      const [response] = await once(asked.end(JSON.stringify(scan)), 'response')
      asked.on('error', (error) => response.destroy(error))
      for await (const text of response.setEncoding('utf8')) {
        if (text.includes('error_code')) throw new Error(`the scan failed: ${text}`)
        for (const [, passed] of text.matchAll(/"passed":"(\d+)"/g)) records = before + Number(passed)
      }
    }
  }
  const result = await Promise.race([work(), search()]).finally(() => over.abort())
  return { result, records }
}

async function createManyTopics(connection) {
  for (let first = 0; first < TOPICS; first += TOPICS_AT_ONCE) {
    const topics = Array.from({ length: TOPICS_AT_ONCE }, (_, index) => ({
      name: `topic-${first + index}`,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: []
    }))
    const answer = await connection.request(CreateTopicsApi, 7, { topics, timeoutMs: 60_000, validateOnly: false })
    const refused = answer.topics.find(({ errorCode }) => errorCode !== 0)
    if (refused !== undefined) throw new Error(`cannot create ${refused.name}: ${refused.errorMessage}`)
  }
}

/**
 * Opens the topic list in a tab with an empty cache. Times are measured inside the page, from the start of navigation.
 */
async function topicList(url) {
  const browser = await launchChromium()
  try {
    const visits = []
    while (visits.length < VISITS) {
      const page = await browser.newPage()
      await page.goto(`${url}#/topics`, { waitUntil: 'commit' })
      visits.push({
        'until 5,000 topics show, ms': await page.evaluate(paintedMs, 'Topic'),
        'until their sizes show too, ms': await page.evaluate(paintedMs, 'Size')
      })
      await page.close()
    }
    return medians(visits)
  } finally {
    await browser.close()
  }
}

/** Runs in the page. Returns the time at which a column's first cell showed content. */
async function paintedMs(column) {
  const nextFrame = () => new Promise(requestAnimationFrame)
  while (!/\w/.test(document.querySelector(`td[data-title="${column}"]`)?.textContent ?? '')) {
    if (performance.now() > 30_000) throw new Error(`the column ${column} stays empty`)
    await nextFrame()
  }
  await nextFrame()
  return performance.now()
}
