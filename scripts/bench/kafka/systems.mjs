import { mkdir, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { brokerProperties } from '../../../packages/apps/server/dist/dev/layout.js'
import { fastNode } from '../../fast-node.mjs'
import { ceilingServer } from '../ceiling.mjs'
import { startCluster } from '../cluster.mjs'
import { kafkaScript, run } from './clients.mjs'

/** Each entry starts three brokers by default, but does not wait until they are ready. `settings` are additional broker configs. */
export const systems = {
  kafka: (settings, brokers) =>
    startCluster({ brokers, settings, node: 'bash', command: kafkaScript, prepare: format, waits: false }),
  gregor: (settings) => startCluster({ settings, node: fastNode(), waits: false }),
  ceiling: () => startCluster({ node: fastNode(), command: ceilingServer, waits: false })
}

/** Kafka needs a formatted directory. Formatting is not counted as startup time. */
async function format(layout, broker) {
  await mkdir(dirname(broker.propertiesFile), { recursive: true })
  await writeFile(broker.propertiesFile, brokerProperties(layout, broker))
  await run(kafkaScript, 'format', broker.propertiesFile)
}
