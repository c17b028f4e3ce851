import { setTimeout as pause } from 'node:timers/promises'
import { Consumer } from '../../../packages/clients/client/dist/index.js'
import { startCluster } from '../cluster.mjs'
import { rounded } from '../measured.mjs'
import { clientContext, jobStatus } from '../sql/clients.mjs'
import { createTopic } from '../topics.mjs'
import { call, connectUrl } from './connectors.mjs'

const TOPIC = 'moving.public.moving'

/**
 * Kills the broker that runs the source connector, and measures how long it takes until a newly inserted row can be
 * consumed.
 */
export async function failover({ database, node }) {
  const cluster = await startCluster({ node })
  const consumer = new Consumer(clientContext(cluster), { readCommitted: true, waitsForLeaders: true })
  const roundTrip = async (id) => {
    await database.insert('moving', 1)
    for (const deadlineMs = performance.now() + 120_000; performance.now() < deadlineMs;) {
      const records = (await consumer.poll()).flatMap(({ records }) => [...records])
      if (records.some(({ key }) => JSON.parse(key).id === id)) return
    }
    throw new Error(`row ${id} has not arrived`)
  }
  try {
    await database.createTable('moving')
    await createTopic(cluster, { name: TOPIC, partitions: 1 })
    const config = database.sourceConfig('moving', { hasSchemas: false })
    await call(connectUrl(cluster), 'POST', '/connectors', { name: 'moving', config })
    consumer.assign([{ topic: TOPIC, partition: 0, offset: 0 }])
    await roundTrip(1)
    await roundTrip(2)
    await pause(3000)
    cluster.signal((await jobStatus(cluster, 'moving')).broker, 'SIGKILL')
    const killedMs = performance.now()
    await roundTrip(3)
    console.log(`\nFail-over of a Postgres source: ${rounded((performance.now() - killedMs) / 1000)} s`)
  } finally {
    await consumer.close()
    await cluster.discard()
  }
}
