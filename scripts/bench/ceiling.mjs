import { fileURLToPath } from 'node:url'
import { batchOf } from './batches.mjs'
import { startCluster } from './cluster.mjs'
import { measured } from './measured.mjs'
import { produceLoop } from './produce.mjs'
import { createTopic } from './topics.mjs'

/** This script stands in for the `gregor` command. */
export const ceilingServer = fileURLToPath(new URL('ceiling-server.mjs', import.meta.url))

/** Runs the clients from `runMacro` against no-op brokers and measures their throughput. */
export async function runCeiling({ seconds }) {
  const cluster = await startCluster({ command: ceilingServer })
  try {
    const results = {}
    for (const recordBytes of [100, 1024]) {
      const { records, count } = batchOf(recordBytes)
      const topic = await createTopic(cluster, { name: `produce-${recordBytes}` })
      const produced = await measured(cluster, topic, produceLoop(topic, records), { seconds, countEach: count })
      results[`produce, records of ${recordBytes} B`] = produced
    }
    return results
  } finally {
    await cluster.stop()
  }
}
