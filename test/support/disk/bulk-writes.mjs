// Writes through the log's file adapter, and prints as JSON how many threads have the batch scheduling policy.
// The timers are mocked, so that the result does not depend on the speed of the disk.
import { readdirSync, readFileSync } from 'node:fs'
import { mock } from 'node:test'
import { nodeFileSystem, tuneThreadsForBulkWrites } from '../../../packages/broker/log/dist/index.js'

const SCHED_BATCH = '3'
/** The index of the policy among the fields that follow the thread's name (`proc_pid_stat(5)`). */
const POLICY_FIELD = 38

function countBatchThreads() {
  const threads = readdirSync('/proc/self/task')
  const fieldsOf = (id) => readFileSync(`/proc/self/task/${id}/stat`, 'utf8').split(') ')[1].split(' ')
  const { length } = threads.filter((id) => fieldsOf(id)[POLICY_FIELD] === SCHED_BATCH)
  return length === threads.length ? 'all' : length
}

const file = await nodeFileSystem.open(process.argv[2], 'create')
const write = () => file.write([Buffer.alloc(20 << 20)], 0, 'uncached')
mock.timers.enable({ apis: ['setInterval'] })
await write()
const embedded = countBatchThreads()
tuneThreadsForBulkWrites()
await write()
const busy = countBatchThreads()
for (let period = 0; period < 2; period++) mock.timers.tick(250)
const idle = countBatchThreads()
await file.close()
console.log(JSON.stringify({ embedded, busy, idle }))
