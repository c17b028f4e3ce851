import { buildRecordBatch } from '../../packages/shared/protocol/dist/index.js'
import { startCluster } from './cluster.mjs'
import { withConnection } from './connection.mjs'
import { runDelayed } from './delayed.mjs'
import { costOf } from './measured.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { createShareGroup, openShareSession } from './share-group.mjs'
import { createTopic } from './topics.mjs'

const PARTITIONS = 64
const MEMBERS = 4
/** The assumed consumption rate. The topic is filled with enough records to sustain that rate for the whole run. */
const RECORDS_PER_SECOND = 100_000
/** The number of 100-byte records that it takes to fill a 16 KiB batch. */
const RECORDS_PER_BATCH = 125
/** The number of keys per partition. The keys are used in rotation. */
const KEYS = 1000

/** Measures share group throughput with and without key ordering, and the cost of delayed records. */
export async function runQueue({ seconds, profileDirectory }) {
  const cluster = await startCluster({ profileDirectory })
  const figures = {}
  try {
    const topic = await createTopic(cluster, { name: 'jobs', partitions: PARTITIONS })
    const records = await fill(topic, Math.ceil((seconds * RECORDS_PER_SECOND) / PARTITIONS / RECORDS_PER_BATCH))
    for (const [name, configs] of Object.entries({
      'a share group': {},
      'in order by key': { 'share.ordering': 'key' }
    })) {
      // The first group warms up the brokers' JIT compilers. This takes thousands of requests, so keep each one small.
      await drain(topic, await createShareGroup(cluster, topic, configs), { records: records / 20, maxRecords: 10 })
      const groupId = await createShareGroup(cluster, topic, configs)
      figures[name] = await costOf(cluster, () => drain(topic, groupId, { records }))
    }
  } finally {
    await cluster.stop()
  }
  return { ...figures, '100,000 delayed records': await runDelayed({ seconds }) }
}

/** Writes `batchesEach` batches to each partition, and returns the number of records. */
async function fill({ topicId, byLeader }, batchesEach) {
  const batches = Array.from({ length: KEYS / RECORDS_PER_BATCH }, (_, index) => batchFrom(index * RECORDS_PER_BATCH))
  const fillLeader = ([port, partitions]) =>
    withConnection(port, async (connection) => {
      for (let sent = 0; sent < batchesEach; sent++) {
        const partitionData = partitions.map((index) => ({ index, records: batches[sent % batches.length] }))
        await sendProduce(connection, encodeProduce(topicId, partitionData))
      }
    })
  await Promise.all(Array.from(byLeader, fillLeader))
  return batchesEach * RECORDS_PER_BATCH * PARTITIONS
}

function batchFrom(firstKey) {
  const record = { value: Buffer.alloc(100, 'job'), timestamp: Date.now() }
  const keyOf = (index) => Buffer.from(`customer-${firstKey + index}`)
  return buildRecordBatch({
    records: Array.from({ length: RECORDS_PER_BATCH }, (_, index) => ({ ...record, key: keyOf(index) }))
  })
}

/**
 * Runs group members until they have accepted at least `records` records. Returns the actual number. Each member reads
 * some partitions from every leader.
 */
async function drain({ topicId, byLeader }, groupId, { records, maxRecords }) {
  let acquired = 0
  const work = async (port, partitions) => {
    const session = await openShareSession(port, { groupId, topicId, partitions, maxRecords })
    while (acquired < records) {
      const more = await session.fetch()
      acquired += more
    }
    await session.close()
  }
  const partOf = (partitions, member) => partitions.filter((_, index) => index % MEMBERS === member)
  const workers = Array.from(byLeader).flatMap(([port, partitions]) =>
    Array.from({ length: MEMBERS }, (_, member) => work(port, partOf(partitions, member)))
  )
  await Promise.all(workers)
  return acquired
}
