import { buildRecordBatch } from '../../packages/protocol/dist/index.js'
import { CreateTopicsApi } from '../../packages/protocol/dist/messages/create-topics.js'
import { launchChromium } from '../console/chromium.mjs'
import { startCluster } from './cluster.mjs'
import { withConnection } from './connection.mjs'
import { requestOf, sendBursts } from './latency.mjs'
import { medians } from './measured.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { createTopic } from './topics.mjs'

const PHASES = 9
const PHASE_SECONDS_MAX = 1.5
/** With 60 records each, 128 MB. */
const SCANNED_BATCHES = 8000
const RECORDS_PER_BATCH = 60
const TOPICS = 5000
const TOPICS_AT_ONCE = 500
const VISITS = 5

/** What a search in the console costs the producers of the same broker, and how long a list of 5,000 topics takes. */
export async function runConsole({ seconds }) {
  const cluster = await startCluster({ brokers: 1 })
  const url = `http://127.0.0.1:${cluster.adminPorts[0]}/console/`
  try {
    const scanning = await withConnection(cluster.ports[0], (connection) =>
      besideScan(cluster, connection, url, Math.min(seconds, PHASE_SECONDS_MAX))
    )
    await withConnection(cluster.ports[0], createManyTopics)
    return { ...scanning, ...(await topicList(url)) }
  } finally {
    await cluster.stop()
  }
}

/** 20,000 records a second, in phases with and without a scan by turns, so that a drift of the machine hits both. */
async function besideScan(cluster, connection, url, seconds) {
  const recordBytes = await fill(
    connection,
    await createTopic(cluster, { name: 'scanned', partitions: 1, replicas: 1 })
  )
  const { topicId } = await createTopic(cluster, { name: 'written', partitions: 1, replicas: 1 })
  const p99 = async (duration) => {
    const latencies = await sendBursts([{ connection, request: requestOf(topicId, 0, 10) }], duration)
    return latencies.toSorted((a, b) => a - b)[Math.floor(latencies.length * 0.99)]
  }
  await duringScan(url, () => p99(3))
  const phases = []
  while (phases.length < PHASES) {
    const alone = await p99(seconds)
    const { result: beside, records } = await duringScan(url, () => p99(seconds))
    phases.push({
      'p99 of producers, ms': alone,
      'p99 of producers beside a scan, ms': beside,
      'p99 beside a scan, % of that without': (100 * beside) / alone,
      'scan, MB/s': (records * recordBytes) / seconds / 1e6
    })
  }
  return medians(phases)
}

/** Resolves with the bytes of one record. */
async function fill(connection, { topicId }) {
  const records = buildRecordBatch({
    records: Array.from({ length: RECORDS_PER_BATCH }, (_, id) => ({
      timestamp: Date.now(),
      key: Buffer.from(`order-${id}`),
      value: Buffer.from(JSON.stringify({ id, status: 'paid', note: 'Leave it at the door. '.repeat(10) }))
    }))
  })
  const request = encodeProduce(topicId, [{ index: 0, records }])
  for (let sent = 0; sent < SCANNED_BATCHES; sent += 50) {
    await Promise.all(Array.from({ length: 50 }, () => sendProduce(connection, request)))
  }
  return records.length / RECORDS_PER_BATCH
}

/** Searches for a text that no record has, for as long as `work` runs. */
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
  async function search() {
    for (;;) {
      const before = records
      const response = await fetch(`${url}api/topics/scanned/records/scan`, {
        method: 'POST',
        headers,
        body: JSON.stringify(scan),
        signal: over.signal
      })
      for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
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

/** From entering the address in a tab with an empty cache, by the clock of the page. */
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

/** Runs in the page: when the first cell of a column has been painted with a word or a number. */
async function paintedMs(column) {
  const nextFrame = () => new Promise(requestAnimationFrame)
  while (!/\w/.test(document.querySelector(`td[data-title="${column}"]`)?.textContent ?? '')) {
    if (performance.now() > 30_000) throw new Error(`the column ${column} stays empty`)
    await nextFrame()
  }
  await nextFrame()
  return performance.now()
}
