// Each sink reads plain JSON from a single-partition topic. A warm-up with one fifth of the record count precedes each
// measurement.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { Producer } from '../../../packages/clients/client/dist/index.js'
import { startCluster } from '../cluster.mjs'
import { rounded } from '../measured.mjs'
import { clientContext } from '../sql/clients.mjs'
import { createTopic } from '../topics.mjs'
import { call, connectUrl, measure, startOnGregor } from './connectors.mjs'

function recordOf(id) {
  const row = { id, customer: id % 1000, email: `user${id}@example.com`, amount: id / 100, paid: id % 2 === 0 }
  const value = JSON.stringify({ ...row, placed: '2026-01-02T03:04:05', note: 'x'.repeat(32) })
  return { key: Buffer.from(String(id)), value: Buffer.from(value), timestamp: Date.now(), headers: [] }
}

async function measureSink(cluster, { name, records, config, countDone }) {
  await createTopic(cluster, { name, partitions: 1, replicas: 1 })
  const producer = new Producer(clientContext(cluster))
  const pid = await startOnGregor(cluster, name, { ...config, topics: name })
  let written = 0
  const run = (count) =>
    measure(pid, count, {
      async prepare() {
        for (const end = written + count; written < end;) {
          producer.append(name, 0, recordOf(++written))
          if (written % 10_000 === 0) await producer.ready()
        }
        await producer.flush()
      },
      isDone: async () => (await countDone()) >= written
    })
  await run(records / 5)
  const { rate, micros, peakMb } = await run(records)
  await call(connectUrl(cluster), 'DELETE', `/connectors/${name}`)
  console.log(`| ${[name, ...[rate, micros, peakMb].map((value) => rounded(value))].join(' | ')} |`)
}

export async function sinks({ database, records, node }) {
  const cluster = await startCluster({ brokers: 1, node })
  const received = new Set()
  const receiver = createServer((request, response) => {
    received.add(request.headers['webhook-id'])
    request.resume().on('end', () => response.writeHead(204).end())
  })
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  try {
    console.log('\n| sink | records a second | CPU time a record, µs | peak memory, MB |\n|---|--:|--:|--:|')
    await database.createTable('upserts')
    const upsert = { 'insert.mode': 'upsert', 'pk.mode': 'record_value', 'pk.fields': 'id' }
    await measureSink(cluster, {
      name: 'upserts',
      records,
      config: { 'connector.class': 'database-sink', ...database.sinkLogin, ...upsert },
      countDone: async () => Number((await database.query('SELECT max(id) FROM upserts'))[0].max)
    })
    await measureSink(cluster, {
      name: 'webhooks',
      records: records / 10,
      config: {
        'connector.class': 'webhook-sink',
        'webhook.url': `http://127.0.0.1:${receiver.address().port}/`,
        'webhook.secret': `whsec_${Buffer.alloc(32, 1).toString('base64')}`
      },
      countDone: () => received.size
    })
  } finally {
    receiver.close()
    await cluster.stop()
  }
}
