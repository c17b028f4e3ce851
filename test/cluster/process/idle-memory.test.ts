import { readFile } from 'node:fs/promises'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterAll, expect, test } from '@jest/globals'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { hasFfi, hasGlibc } from '../../support/brokers/broker-node.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

const [topic, PARTITIONS, BATCHES_PER_PARTITION] = ['burst', 24, 10]
const records = buildRecordBatch({ records: [{ key: null, value: Buffer.alloc(900_000), timestamp: Date.now() }] })

const whereSupported = hasFfi() && hasGlibc() ? test : test.skip

let cluster: TestCluster | undefined
let producers: RawClient[] = []
afterAll(async () => {
  for (const producer of producers) producer.close()
  await cluster?.dispose()
}, 60_000)

/** Leaves out file-backed pages, which the kernel may evict at any time. */
async function residentMebibytes(pid: number): Promise<number> {
  return Number(/^RssAnon:\s*(\d+)/m.exec(await readFile(`/proc/${pid}/status`, 'utf8'))![1]) / 1024
}

async function hugePageStatus(pid: number): Promise<string | undefined> {
  return /^THP_enabled:.*/m.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[0]
}

async function produce(producer: RawClient, index: number): Promise<number> {
  const topicData = [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index, records }] }]
  const request = { transactionalId: null, acks: -1, timeoutMs: 20_000, topicData }
  return (await producer.request(ProduceApi, 11, request)).responses[0]!.partitionResponses[0]!.errorCode
}

whereSupported(
  'a new broker holds no huge pages for its native modules, but may still request them',
  async () => {
    const own = await startTestCluster({ brokers: 1 })
    try {
      const { pid } = own.process(1)
      // The kernel sets the flag `hg` on each mapping for which the process has requested huge pages.
      const mappings = (await readFile(`/proc/${pid}/smaps`, 'utf8')).split(/^Size:/m)
      const requested = mappings.filter((mapping) => /^VmFlags:.* hg/m.test(mapping))
      expect(requested.filter((mapping) => /^AnonHugePages: +[1-9]/m.test(mapping))).toEqual([])
      expect(await hugePageStatus(pid)).toBe(await hugePageStatus(process.pid))
    } finally {
      await own.dispose()
    }
  },
  120_000
)

whereSupported(
  'an idle broker returns most of the memory that a burst of writes needed to the operating system',
  async () => {
    cluster = await startTestCluster({ brokers: 1 })
    const [{ kafkaPort }, { pid }] = [cluster.layout.brokers[0]!, cluster.process(1)]
    producers = await Promise.all(Array.from({ length: PARTITIONS }, () => rawClient(kafkaPort)))
    await producers[0]!.request(CreateTopicsApi, 5, {
      topics: [{ name: topic, numPartitions: PARTITIONS, replicationFactor: 1, assignments: [], configs: [] }],
      timeoutMs: 10_000,
      validateOnly: false
    })
    const before = await residentMebibytes(pid)

    const write = async (producer: RawClient, index: number): Promise<void> => {
      await until('the leader accepts records', async () => (await produce(producer, index)) === ErrorCode.NONE)
      for (let batch = 1; batch < BATCHES_PER_PARTITION; batch++)
        expect(await produce(producer, index)).toBe(ErrorCode.NONE)
    }
    await Promise.all(producers.map(write))
    const growth = (await residentMebibytes(pid)) - before
    expect(growth).toBeGreaterThan(40)

    const hasShrunk = async (): Promise<boolean> => (await residentMebibytes(pid)) - before < growth / 3
    await until('the resident memory has fallen', hasShrunk, 60_000)
    expect(cluster.output.filter(({ line }) => line.includes('ExperimentalWarning'))).toEqual([])
  },
  180_000
)
