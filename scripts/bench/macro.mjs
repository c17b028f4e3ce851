import { batchOf } from './batches.mjs'
import { runCeiling } from './ceiling.mjs'
import { startCluster } from './cluster.mjs'
import { withConnection } from './connection.mjs'
import { readAll } from './consume.mjs'
import { oneInFlight, steadyRate } from './latency.mjs'
import { costOf, measured, rounded } from './measured.mjs'
import { produceLoop } from './produce.mjs'
import { createTopic } from './topics.mjs'

/**
 * Measures the CPU time of three brokers that serve lightweight clients. The clients send pre-encoded acks=all requests
 * and keep five in flight per broker. Each request has one batch for each partition that the broker leads. For a
 * throughput comparison, the clients also run against no-op brokers.
 */
export async function runMacro({ seconds, profileDirectory }) {
  const results = await measureBrokers({ seconds, profileDirectory })
  for (const [name, { recordsPerSecond }] of Object.entries(await runCeiling({ seconds: seconds / 2 }))) {
    results[name].shareOfCeiling = rounded(results[name].recordsPerSecond / recordsPerSecond)
  }
  return results
}

async function measureBrokers({ seconds, profileDirectory }) {
  const cluster = await startCluster({ profileDirectory })
  try {
    const results = {}
    const idleMb = await cluster.memoryMb()
    for (const recordBytes of [100, 1024]) {
      const { records, count } = batchOf(recordBytes)
      const topic = await createTopic(cluster, { name: `produce-${recordBytes}` })
      const produced = await measured(cluster, topic, produceLoop(topic, records), { seconds, countEach: count })
      results[`produce, records of ${recordBytes} B`] = produced
      if (recordBytes === 100) results['consume, records of 100 B'] = await consumed(cluster, topic, count)
    }
    results['one record in flight'] = await oneInFlight(cluster)
    results['20,000 records a second'] = await steadyRate(cluster, seconds)
    results['memory of a broker, MB'] = { idle: rounded(idleMb), afterLoad: rounded(await cluster.memoryMb()) }
    return results
  } finally {
    await cluster.stop()
  }
}

/** Reads every partition from start to end. Each connection sends one fetch at a time. */
function consumed(cluster, { topicId, byLeader }, countPerBatch) {
  return costOf(cluster, async () => {
    const reads = Array.from(byLeader, ([port, partitions]) =>
      withConnection(port, (connection) => readAll(connection, { topicId, partitions }))
    )
    const records = (await Promise.all(reads)).reduce((sum, total) => sum + total, 0)
    if (records % countPerBatch !== 0)
      throw new Error(`${records} records were read, which is not a whole number of batches`)
    return records
  })
}
