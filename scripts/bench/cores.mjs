import { batchOf } from './batches.mjs'
import { startCluster } from './cluster.mjs'
import { withConnection } from './connection.mjs'
import { rounded } from './measured.mjs'
import { produceLoop } from './produce.mjs'
import { createTopic } from './topics.mjs'

const HOSTS = 3
const CORES_OF_HOST = [1, 2, 4]
const PARTITIONS_OF_BROKER = 4
/**
 * Each broker does the same amount of work regardless of the cluster size, so that JIT warm-up is the same in every
 * run.
 */
const REQUESTS_OF_BROKER = 600

/**
 * Simulates three hosts with more cores than this machine has. Each simulated core runs one real broker. The records
 * are 100 B and have three replicas. If each broker had its own core, the run would end when the busiest broker
 * finished. That broker's CPU time is therefore used as the elapsed time. The simulation assumes that disks and
 * networks are not the bottleneck.
 */
export async function runCores() {
  const results = {}
  let first
  for (const cores of CORES_OF_HOST) {
    const recordsPerSecond = await simulatedRate(HOSTS * cores)
    first ??= recordsPerSecond
    results[`${HOSTS} hosts × ${cores}`] = { recordsPerSecond, timesTheFirst: rounded(recordsPerSecond / first) }
  }
  return results
}

async function simulatedRate(brokers) {
  const settings = ({ id }) => ({ 'broker.rack': `host-${id % HOSTS}`, 'gregor.balance.enable': 'false' })
  const cluster = await startCluster({ brokers, settings })
  try {
    const topic = await createTopic(cluster, { name: 'cores', partitions: brokers * PARTITIONS_OF_BROKER })
    await write(topic)
    const before = await cluster.cpuSecondsEach()
    const records = await write(topic)
    const seconds = (await cluster.cpuSecondsEach()).map((after, index) => after - before[index])
    return rounded(records / Math.max(...seconds))
  } finally {
    await cluster.discard()
  }
}

/** Resolves with the number of records. */
async function write(topic) {
  const { records, count } = batchOf(100)
  const writes = Array.from(topic.byLeader, ([port, partitions]) => {
    let left = REQUESTS_OF_BROKER
    return withConnection(port, (connection) => produceLoop(topic, records)(connection, partitions, () => left-- <= 0))
  })
  return (await Promise.all(writes)).reduce((sum, batches) => sum + batches * count, 0)
}
