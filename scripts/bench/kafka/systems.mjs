import { mkdir, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { brokerProperties } from '../../../packages/apps/server/dist/dev/layout.js'
import { fastNode } from '../../fast-node.mjs'
import { ceilingServer } from '../ceiling.mjs'
import { startCluster } from '../cluster.mjs'
import { kafkaScript, run } from './clients.mjs'

/** Each starts three brokers, and does not wait until they serve. */
export const systems = {
  kafka: () => startCluster({ node: 'bash', command: kafkaScript, prepare: format, waits: false }),
  gregor: () => startCluster({ node: fastNode(), waits: false }),
  ceiling: () => startCluster({ node: fastNode(), command: ceilingServer, waits: false })
}

/** Kafka starts only on a formatted folder. That does not count as a part of its start. */
async function format(layout, broker) {
  await mkdir(dirname(broker.propertiesFile), { recursive: true })
  await writeFile(broker.propertiesFile, brokerProperties(layout, broker))
  await run(kafkaScript, 'format', broker.propertiesFile)
}
