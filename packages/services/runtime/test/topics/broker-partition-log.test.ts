import { expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { buildRecordBatch, CompressionCodec, UNPACKED_BYTES_MAX } from '@gregor/protocol'
import type { ServiceNode } from '../../src/service-node.ts'
import { BrokerPartitionLog } from '../../src/topics/broker-partition-log.ts'
import { InternalTopic } from '../../src/topics/internal-topic.ts'
import type { Term } from '../../src/topics/partition-log.ts'

test('a batch that is too large to decompress fails the replay until the memory limit is raised', async () => {
  const headers = [{ key: 'padding', value: Buffer.alloc(UNPACKED_BYTES_MAX) }]
  const record = { key: Buffer.from('k'), value: null, timestamp: 1, headers }
  const records = buildRecordBatch({ records: [record], compression: CompressionCodec.GZIP })
  const keysWith = async (memoryBytes: number): Promise<string[]> => {
    const node = {
      logger: silentLogger,
      config: { values: { 'gregor.memory.max.bytes': memoryBytes } },
      brokers: { ask: async () => ({ responses: [{ partitions: [{ errorCode: 0, records }] }] }) }
    } as unknown as ServiceNode
    const topic = new InternalTopic(node, { name: '_schemas', configs: {} })
    const log = new BrokerPartitionLog(node, topic, () => new Error('unused'))
    return Array.from((await log.read({} as Term, 0, 0)).records, ({ key }) => key)
  }
  await expect(keysWith(512 << 20)).rejects.toThrow('Raise gregor.memory.max.bytes')
  expect(await keysWith(1024 << 20)).toEqual(['k'])
})
