import { expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DescribeClientQuotasApi } from '@gregor/protocol/messages/describe-client-quotas'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { Stage } from '../support/stage.ts'

const entity = [{ entityType: 'user', entityName: null }]

async function setQuota(stage: Stage, key: string, value: number): Promise<void> {
  const entries = [{ entity, ops: [{ key, value, remove: false }] }]
  const response = await stage.ask(AlterClientQuotasApi, { entries, validateOnly: false })
  expect(response!.entries).toEqual([{ entity, errorCode: 0, errorMessage: null }])
}

test('quotas still apply after a snapshot and a restart', async () => {
  const stage = await Stage.start({ 'metadata.log.max.record.bytes.between.snapshots': 2000 })
  await stage.createTopic('t')
  await setQuota(stage, 'producer_byte_rate', 10)
  const node = stage.cluster.node(1)
  const setBy = stage.node().controller.image.appliedIndex
  let percent = 0
  const isInSnapshot = (): boolean => (node.storage.raft.content.snapshot?.index ?? 0) >= setBy
  while (!isInSnapshot()) await setQuota(stage, 'request_percentage', ++percent)
  node.stop()
  await stage.until(() => !node.up)
  node.boot()
  await stage.until(() => stage.cluster.allServe)
  const described = await stage.ask(DescribeClientQuotasApi, { components: [], strict: false })
  const values = [
    { key: 'producer_byte_rate', value: 10 },
    { key: 'request_percentage', value: percent }
  ]
  expect(described!.entries).toEqual([{ entity, values }])
  const records = buildRecordBatch({ records: [{ timestamp: 1, key: null, value: Buffer.alloc(1000) }] })
  const topicData = [{ name: 't', topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
  const produced = await stage.ask(ProduceApi, { acks: 1, timeoutMs: 5000, topicData }, { version: 12 })
  expect(produced!.throttleTimeMs).toBeGreaterThan(100_000 - 10_000)
})

test('a client that creates too many partitions must wait until the throttle time has passed', async () => {
  const stage = await Stage.start()
  await setQuota(stage, 'controller_mutation_rate', 1)
  const create = async (name: string, numPartitions: number) => {
    const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }]
    const response = await stage.ask(CreateTopicsApi, { topics, timeoutMs: 10_000 })
    return { errorCode: response!.topics[0]!.errorCode, throttleTimeMs: response!.throttleTimeMs }
  }
  // The quota allows a burst of eleven partitions.
  expect(await create('large', 31)).toEqual({ errorCode: 0, throttleTimeMs: 0 })
  const { errorCode, throttleTimeMs } = await create('next', 1)
  expect(errorCode).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED)
  expect(throttleTimeMs).toBeGreaterThan(19_000)
  const { time } = stage.cluster
  const refusedMs = time.nowMs
  expect(await create('next', 1)).toEqual({ errorCode: 0, throttleTimeMs: 0 })
  // The broker did not read the request until the throttle time had passed.
  expect(time.nowMs - refusedMs).toBeGreaterThanOrEqual(throttleTimeMs - 1000)
})
