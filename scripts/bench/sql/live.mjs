// Measurements on three brokers. The topics of the continuous queries have three replicas.
import { setTimeout as pause } from 'node:timers/promises'
import { Consumer, Producer } from '../../../packages/clients/client/dist/index.js'
import { startCluster } from '../cluster.mjs'
import { eventually } from '../eventually.mjs'
import { rounded } from '../measured.mjs'
import { openPacedProducers } from '../paced.mjs'
import { createTopic } from '../topics.mjs'
import { auctionChunks, clientContext, eventTopic, jobStatus, sql } from './clients.mjs'

const RATE = 20_000
const PRODUCER_ROUNDS = 3
const WARM_UP_SECONDS = 3
const SCAN = 'SELECT channel, count(*), sum(price) FROM bids GROUP BY ALL'
const padding = 'x'.repeat(160)
const parts = { scan, latency, producers, failover }

export const liveParts = Object.keys(parts)

export async function measureLive(names, sizes) {
  // The paced producers do not follow a change of leader, so the balancer must not move partitions.
  const cluster = await startCluster({ node: sizes.node, settings: { 'gregor.balance.enable': 'false' } })
  try {
    const bench = { ...sizes, cluster, context: clientContext(cluster) }
    if (names.includes('scan') || names.includes('producers'))
      await (await eventTopic(cluster, 'bids', 'bid')).write(auctionChunks(sizes.records))
    console.log('\n| measurement | result |\n|---|--:|')
    // The fail-over comes last, because it kills a broker.
    for (const name of liveParts.filter((part) => names.includes(part)))
      for (const [title, value] of Object.entries(await parts[name](bench)))
        console.log(`| ${title} | ${rounded(value)} |`)
  } finally {
    await cluster.discard()
  }
}

const p99 = (values) => Float64Array.from(values).sort()[Math.floor(values.length * 0.99)]

async function scan({ cluster }) {
  const rates = []
  for (let run = 0; run < 4; run++) {
    const startMs = performance.now()
    const { recordsRead } = await sql(cluster, SCAN)
    rates.push((recordsRead * 1000) / (performance.now() - startMs))
  }
  return {
    'first scan, records a second': rates[0],
    'later scans, records a second': rates.slice(1).sort((a, b) => a - b)[1]
  }
}

/** Writes the records `{ k, n }`, where `k` is `n` modulo `keys`, until `stop` is called. */
async function startFeed({ cluster, context }, name, { keys, backlog = 1, rate = RATE }) {
  await createTopic(cluster, { name, partitions: 2 })
  const producer = new Producer(context)
  let next = 0
  const writeUpTo = (end) => {
    for (; next < end; next++) {
      const value = Buffer.from(`{"k":${next % keys},"n":${next},"padding":"${padding}"}`)
      producer.append(name, next % 2, { key: null, value, timestamp: Date.now(), headers: [] })
    }
    return producer.ready()
  }
  await writeUpTo(backlog)
  await producer.flush()
  const startMs = performance.now()
  const stopping = new AbortController()
  const writing = (async () => {
    for (; !stopping.signal.aborted; await pause(5))
      await writeUpTo(backlog + Math.floor(((performance.now() - startMs) * rate) / 1000))
  })()
  return { dueMsOf: (n) => startMs + ((n - backlog) * 1000) / rate, stop: () => (stopping.abort(), writing) }
}

async function startQuery({ cluster }, kind, name, select) {
  await sql(cluster, `CREATE ${kind} ${name} WITH (partitions = 1) AS ${select}`)
  await eventually(async () => (await jobStatus(cluster, name)).state === 'running')
  return () => sql(cluster, `DROP ${kind} ${name}`)
}

/** Passes each committed result to `onRow` until it returns true. */
async function readResults({ context }, topic, onRow) {
  const consumer = new Consumer(context, { readCommitted: true, waitsForLeaders: true })
  consumer.assign([{ topic, partition: 0, offset: 0 }])
  try {
    for (const deadlineMs = performance.now() + 120_000; performance.now() < deadlineMs;) {
      const fetched = await consumer.poll()
      const nowMs = performance.now()
      for (const { records } of fetched) for (const { value } of records) if (onRow(JSON.parse(value), nowMs)) return
    }
    throw new Error(`${topic} has stopped producing results`)
  } finally {
    await consumer.close()
  }
}

const lastOfKeys = (topic) => `SELECT k, max(n) AS n, count(*) AS total FROM ${topic} GROUP BY k`

/**
 * A row of a view reflects all earlier records with its key, so the row yields one latency sample for each of those
 * records.
 */
async function latency(bench) {
  const keys = 1000
  const feed = await startFeed(bench, 'ticks', { keys })
  const results = {}
  for (const [kind, name, select] of [
    ['STREAM', 'stream', 'SELECT k, n FROM ticks WHERE k % 10 = 0'],
    ['MATERIALIZED VIEW', 'view', lastOfKeys('ticks')]
  ]) {
    const drop = await startQuery(bench, kind, `ticks_${name}`, select)
    const fromMs = performance.now() + WARM_UP_SECONDS * 1000
    const [seen, latencies] = [new Map(), []]
    await readResults(bench, `ticks_${name}`, ({ k, n }, nowMs) => {
      for (let earlier = n; earlier > (seen.get(k) ?? -1) && feed.dueMsOf(earlier) > fromMs; earlier -= keys)
        latencies.push(nowMs - feed.dueMsOf(earlier))
      seen.set(k, n)
      return feed.dueMsOf(n) > fromMs + bench.seconds * 1000
    })
    results[`latency of a ${name}, p99 in ms`] = p99(latencies)
    await drop()
  }
  await feed.stop()
  return results
}

/**
 * The continuous query's input topic receives writes during all three measurements, so the only difference between them
 * is which query is running.
 */
async function producers(bench) {
  const { cluster, seconds } = bench
  const rate = 5000
  const paced = await openPacedProducers(await createTopic(cluster, { name: 'paced' }), {
    clients: 1,
    recordBytes: 200
  })
  const measure = async () => {
    await paced.write(rate * WARM_UP_SECONDS, rate)
    return p99(await paced.write(rate * seconds, rate))
  }
  const feed = await startFeed(bench, 'beside', { keys: 1000 })
  const rounds = []
  await measure()
  for (let round = 0; round < PRODUCER_ROUNDS; round++) {
    const alone = await measure()
    const drop = await startQuery(bench, 'MATERIALIZED VIEW', `beside_${round}`, lastOfKeys('beside'))
    const view = (await measure()) / alone
    await drop()
    const done = new AbortController()
    const scanning = (async () => {
      while (!done.signal.aborted) await sql(cluster, SCAN)
    })()
    rounds.push({ alone, view, scans: (await measure()) / alone })
    done.abort()
    await scanning
  }
  await feed.stop()
  paced.close()
  const medianOf = (figure) => rounds.map((round) => round[figure]).sort((a, b) => a - b)[PRODUCER_ROUNDS >> 1]
  return {
    'producers alone, p99 in ms': medianOf('alone'),
    'beside a view, as a ratio': medianOf('view'),
    'beside repeated scans, as a ratio': medianOf('scans')
  }
}

async function failover(bench) {
  const { cluster, keys } = bench
  const feed = await startFeed(bench, 'keyed', { keys, backlog: keys, rate: 1000 })
  await startQuery(bench, 'MATERIALIZED VIEW', 'keyed_view', lastOfKeys('keyed'))
  const readyMs = performance.now() + WARM_UP_SECONDS * 1000
  const { broker } = await jobStatus(cluster, 'keyed_view')
  let [killedMs, gapMs] = [Infinity, 0]
  await readResults(bench, 'keyed_view', ({ n }, nowMs) => {
    if (killedMs === Infinity && feed.dueMsOf(n) > readyMs) {
      killedMs = nowMs
      cluster.signal(broker, 'SIGKILL')
    }
    gapMs = nowMs - killedMs
    return feed.dueMsOf(n) > killedMs
  })
  await feed.stop()
  return { [`fail-over with ${keys} keys, ms`]: gapMs }
}
