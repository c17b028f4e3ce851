// The client for host.mjs. It is a separate process so that it can be pinned to a core. It prints the number of
// acknowledged records and its CPU time.
import { batchOf } from './batches.mjs'
import { withConnection } from './connection.mjs'
import { produceLoop } from './produce.mjs'

const { port, topicId, partitions, seconds } = JSON.parse(process.argv[2])
const { records, count } = batchOf(100)
const before = process.cpuUsage()
const batches = await withConnection(port, (connection) => {
  const end = performance.now() + seconds * 1000
  return produceLoop({ topicId }, records)(connection, partitions, () => performance.now() >= end)
})
const { user, system } = process.cpuUsage(before)
console.log(JSON.stringify({ records: batches * count, cpuMicros: user + system }))
