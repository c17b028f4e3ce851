import { batchOf } from '../batches.mjs'
import { createTopic } from '../topics.mjs'
import { fill } from './fill.mjs'
import { restart } from './restart.mjs'

export async function* logSize({ startCluster, pick }) {
  const cluster = await startCluster()
  const { records } = batchOf(1000, 100_000)
  let filled = 0
  for (const megabytes of pick([1, 10, 100, 1000])) {
    // New data goes to a new topic, because the previous topic's leaders may have moved.
    const topic = await createTopic(cluster, { name: `filled-${megabytes}` })
    await fill(topic, records, (megabytes - filled) * 1e6)
    filled = megabytes
    const killedSeconds = await restart(cluster, topic, 'SIGKILL')
    yield { megabytes, killedSeconds, stoppedSeconds: await restart(cluster, topic, 'SIGTERM') }
  }
}
