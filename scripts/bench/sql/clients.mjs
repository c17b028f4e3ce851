import { randomBytes } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import { Cluster, dialWith } from '../../../packages/clients/client/dist/index.js'
import { buildRecordBatch, NO_PRODUCER_ID } from '../../../packages/shared/protocol/dist/index.js'
import { withConnection } from '../connection.mjs'
import { encodeProduce, sendProduce } from '../produce.mjs'
import { createTopic, leadersOf } from '../topics.mjs'
import { auctionEvents } from './auction-events.mjs'

const PARTITIONS = 2
const EVENTS_PER_CHUNK = 2000

/** Returns the context that Gregor's own producer and consumer need. */
export function clientContext({ ports }) {
  const bootstrap = ports.map((port) => ({ host: '127.0.0.1', port }))
  return {
    cluster: new Cluster({ bootstrap, dial: dialWith({ timeoutMs: 10_000 }) }),
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    pause: (delayMs, signal) => wait(delayMs, undefined, { signal }).catch(() => {}),
    newId: () => randomBytes(16).toString('base64url'),
    stopping: new AbortController().signal,
    remark: () => {}
  }
}

/** Runs a statement on the first broker, and returns the summary at the end of the response. */
export async function sql({ adminPorts }, statement) {
  const response = await fetch(`http://127.0.0.1:${adminPorts[0]}/v1/sql`, { method: 'POST', body: statement })
  const { end, error } = JSON.parse((await response.text()).trimEnd().split('\n').at(-1))
  if (end === undefined) throw new Error(`${statement}: ${error.message}`)
  return end
}

export async function jobStatus({ adminPorts }, name) {
  return (await fetch(`http://127.0.0.1:${adminPorts[0]}/admin/v1/jobs/${name}`)).json()
}

/**
 * Encodes auction events at a rate of 20,000 per second of event time. Each chunk has one batch per topic and
 * partition.
 */
export function auctionChunks(count) {
  const chunks = []
  let pending = []
  for (const event of auctionEvents({ seed: 1, count, startMs: Date.now() - count / 20 - 60_000, gapMs: 0.05 })) {
    if (pending.push(event) < EVENTS_PER_CHUNK) continue
    chunks.push({ bid: batchesOf(pending, 'bid'), auction: batchesOf(pending, 'auction') })
    pending = []
  }
  return chunks
}

function batchesOf(events, topic) {
  const all = events
    .filter((event) => event.topic === topic)
    .map(({ timeMs, value }) => ({
      key: topic === 'auction' ? Buffer.from(String(value.id)) : null,
      value: Buffer.from(JSON.stringify(value)),
      timestamp: timeMs,
      headers: []
    }))
  return Array.from({ length: PARTITIONS }, (_, partition) => {
    const records = all.filter((_, index) => index % PARTITIONS === partition)
    return { bytes: buildRecordBatch({ records, producerId: NO_PRODUCER_ID }), count: records.length }
  })
}

/**
 * Creates a topic for one kind of event. `write(chunks)` appends the chunks' batches for that kind and returns the
 * number of records.
 */
export async function eventTopic(cluster, name, kind) {
  const topic = await createTopic(cluster, { name, partitions: PARTITIONS, replicas: 1 })
  const write = async (chunks) => {
    const writes = leadersOf(topic).map(({ port, partition }) =>
      withConnection(port, async (connection) => {
        for (const chunk of chunks)
          await sendProduce(
            connection,
            encodeProduce(topic.topicId, [{ index: partition, records: chunk[kind][partition].bytes }])
          )
      })
    )
    await Promise.all(writes)
    return chunks.flatMap((chunk) => chunk[kind]).reduce((sum, { count }) => sum + count, 0)
  }
  return { ...topic, write }
}
