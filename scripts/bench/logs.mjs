import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { noMetrics, PartitionIndex, silentLogger, TopicId } from '../../packages/shared/base/dist/index.js'
import { defaultBrokerConfig, defaultTopicConfig } from '../../packages/shared/config/dist/index.js'
import { nodeFileSystem, noDirectoryLocks, openLogManager } from '../../packages/broker/log/dist/index.js'
import { nodeClock, nodeRandom, nodeScheduler } from '../../packages/apps/server/dist/io/node-ports.js'

/** The id of the topic that is measured. */
export const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** The config of a topic with unlimited retention. */
const logConfig = {
  ...defaultTopicConfig,
  'retention.ms': -1,
  'max.message.bytes': 1 << 24,
  'producer.id.expiration.ms': defaultBrokerConfig['producer.id.expiration.ms']
}

/** Opens the logs of `partitions` partitions in a temporary directory. `options` are passed to the log manager. */
export async function openLogs(partitions, options = {}) {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-bench-'))
  const manager = await openLogManager({
    ...defaultBrokerConfig,
    directories: [directory],
    fileSystem: nodeFileSystem,
    locks: noDirectoryLocks,
    clock: nodeClock,
    scheduler: nodeScheduler,
    random: nodeRandom,
    logger: silentLogger,
    metrics: noMetrics,
    ...options
  })
  const logs = []
  for (let partition = 0; partition < partitions; partition++) {
    const identity = { topicId: TopicId(TOPIC_ID), topic: 'measured', partition: PartitionIndex(partition) }
    logs.push(await manager.open(identity, logConfig))
  }
  return {
    logs,
    /** Closes the logs and removes their directory. */
    close: async () => {
      await manager.close({ brokerEpoch: 1 })
      await rm(directory, { recursive: true })
    }
  }
}
