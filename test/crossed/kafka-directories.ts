import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { layOutCluster, type LocalClusterLayout } from '@gregor/server'
import { settingsOfBroker } from '../../packages/apps/server/src/dev/layout.ts'
import { atPort, Client } from '../procedures/support/client.ts'
import { commitOffsets } from '../procedures/support/group-offsets.ts'
import { type Entry, Ledger, messages } from '../procedures/support/ledger.ts'
import { writeTransactions } from '../procedures/support/transaction.ts'
import { jvmOptions } from '../support/java/java.ts'
import { kafkaScript, runKafkaTool } from '../support/java/kafka-tools.ts'
import { writeProperties } from '../support/brokers/lone-node.ts'
import { freePortRange } from '../support/brokers/ports.ts'
import { startProgram } from '../support/program.ts'
import { runOk } from '../support/run.ts'
import { until } from '../support/until.ts'

const START_TIMEOUT_MS = 300_000

/**
 * The log dirs of a stopped three-node Apache Kafka cluster. They contain the topic `migrated` and the offsets that
 * groups have committed for it.
 */
export interface KafkaDirectories {
  readonly entries: readonly Entry[]
  /** The offset that was committed with `commitOffsets`. */
  readonly firstOffset: number
  /** Copies the log dirs to the first three hosts of a cluster, and runs `gregor migrate` there. */
  migrate(target: LocalClusterLayout, command: string): Promise<void>
  dispose(): Promise<void>
}

export async function fillKafka(): Promise<KafkaDirectories> {
  const folder = await mkdtemp(join(tmpdir(), 'gregor-kafka-'))
  const first = await freePortRange(9)
  const ports = { kafka: first, rpc: first + 3, admin: first + 6 }
  const layout = layOutCluster({ host: '127.0.0.1', folder, count: 3, ports })
  // All nodes stop at the same time, so there is no quorum to approve a controlled shutdown. These settings also make
  // the timeouts long enough for three JVMs to start.
  await writeConfigs(layout, {
    'controlled.shutdown.enable': 'false',
    'initial.broker.registration.timeout.ms': String(START_TIMEOUT_MS)
  })
  const files = layout.brokers.map(({ propertiesFile }) => propertiesFile)
  for (const file of files) {
    await runKafkaTool('kafka.tools.StorageTool', ['format', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c', file])
  }
  const nodes = files.map((file) => startProgram(kafkaScript, ['run', ...jvmOptions, 'kafka.Kafka', file]))
  const client = new Client(layout.brokers.map(({ kafkaPort }) => kafkaPort))
  const ledger = new Ledger(client, 'migrated')
  const firstOffset = 100
  try {
    const listens = (port: number) => atPort(port, async () => true).catch(() => false)
    for (const { kafkaPort } of layout.brokers)
      await until('Kafka has started', () => listens(kafkaPort), START_TIMEOUT_MS)
    await client.createTopic('migrated', { partitions: [[1, 2, 3]] })
    await ledger.write(messages('kafka', 1000))
    await writeTransactions(ledger, 'kafka', messages('transactional', 100))
    await commitOffsets(client, 'migrated', firstOffset)
  } finally {
    for (const node of nodes) node.signal('SIGTERM')
    await Promise.all(nodes.map(({ ended }) => ended))
  }
  return {
    entries: ledger.entries,
    firstOffset,
    async migrate(target, command) {
      const brokers = target.brokers.slice(0, 3)
      await writeConfigs({ ...target, brokers })
      for (const [index, { dataFolder, propertiesFile }] of brokers.entries()) {
        // `cp -a` keeps Kafka's preallocated index files sparse.
        await runOk('cp', ['-a', layout.brokers[index]!.dataFolder, dataFolder])
        await runOk(process.execPath, [command, 'migrate', '--from', propertiesFile])
      }
    },
    dispose: () => rm(folder, { recursive: true, force: true })
  }
}

async function writeConfigs(layout: LocalClusterLayout, extra: Readonly<Record<string, string>> = {}): Promise<void> {
  for (const broker of layout.brokers) {
    await mkdir(dirname(broker.propertiesFile), { recursive: true })
    await writeProperties(dirname(broker.propertiesFile), { ...settingsOfBroker(layout, broker), ...extra })
  }
}
