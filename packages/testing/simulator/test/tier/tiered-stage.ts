import { ZERO_TOPIC_ID } from '@gregor/base'
import { batchesOf, buildRecordBatch, ErrorCode, type KafkaRecord, recordsOf } from '@gregor/protocol'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { FetchApi, type PartitionData } from '@gregor/protocol/messages/fetch'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { bucketSettings } from '../../src/world/sim-bucket.ts'
import { Stage } from '../support/stage.ts'

export const hour = 3_600_000
/** Each record written by `fill` gets its own segment. */
export const tiered = { 'remote.storage.enable': 'true', 'segment.bytes': '1024' }
/** Records are deleted from the brokers only once they are more than an hour old. */
export const shortLocally = { ...tiered, 'local.retention.ms': String(hour) }

export function startTiered(settings: Readonly<Record<string, string | number>> = {}, nodeCount = 1): Promise<Stage> {
  const replicas = Math.min(nodeCount, 3)
  const internal = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].flatMap((topic) => [
    [`${topic}.num.partitions`, 1],
    [`${topic}.replication.factor`, replicas]
  ])
  return Stage.start(
    {
      ...bucketSettings,
      ...Object.fromEntries(internal),
      'transaction.state.log.min.isr': 1,
      'share.coordinator.state.topic.min.isr': 1,
      'remote.log.manager.task.interval.ms': 200,
      'log.retention.check.interval.ms': 200,
      ...settings
    },
    nodeCount
  )
}

export const partitionOf = (stage: Stage, topic: string, node = 1) =>
  stage.node(node).controller.image.topicByName(topic)!.partitions[0]!

/** Writes one record for each of the given ages. */
export async function fill(stage: Stage, topic: string, agesMs: readonly number[]): Promise<void> {
  await stage.pass(100)
  for (const ageMs of agesMs) {
    const errorCode = await stage.produce(topic, { ageMs, bytes: 600, node: partitionOf(stage, topic).leader })
    if (errorCode !== ErrorCode.NONE) throw new Error(`a record was refused with ${errorCode}`)
  }
}

/** Creates a topic `t`. Offsets 0 to 2 are only in the bucket, 3 is in both tiers, and 4 is only on the brokers. */
export async function twoTiers(stage: Stage, replicationFactor = 1): Promise<Stage> {
  await stage.createTopic('t', shortLocally, replicationFactor)
  await fill(stage, 't', [4 * hour, 3 * hour, 2 * hour, 2_000, 1_000])
  const logs = partitionOf(stage, 't').replicas.map((id) => stage.log('t', id))
  await stage.until(() => logs.every((log) => log.localStartOffset === 3 && log.tierEndOffset === 4))
  return stage
}

export interface Fetching {
  readonly node?: number
  readonly maxWaitMs?: number
  readonly isolationLevel?: number
  readonly replicaId?: number
  readonly rackId?: string
}

/** Sends a single Fetch that reads each topic's first partition at the given offset. */
export async function fetch(
  stage: Stage,
  offsets: Readonly<Record<string, number>>,
  { node = 1, maxWaitMs = 500, ...more }: Fetching = {}
): Promise<PartitionData[]> {
  const topics = Object.entries(offsets).map(([topic, fetchOffset]) => ({
    topic,
    topicId: ZERO_TOPIC_ID,
    partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }]
  }))
  const response = await stage.ask(FetchApi, { maxWaitMs, minBytes: 1, topics, ...more }, { node, version: 12 })
  return response!.responses.map(({ partitions }) => partitions[0]!)
}

export const offsetsIn = (data: Pick<PartitionData, 'records'> | undefined): number[] =>
  Array.from(batchesOf(data?.records ?? Buffer.alloc(0)), ({ baseOffset }) => baseOffset)

export function recordsIn({ records }: PartitionData): KafkaRecord[] {
  return records === null
    ? []
    : [...batchesOf(records)].flatMap(({ position }) => [
        ...recordsOf(records, { at: position, decompressedBytesMax: 1 << 20 })
      ])
}

/** Returns the responses that a consumer gets from offset 0 up to `end`. */
export async function consume(stage: Stage, end: number, fetching: Fetching = {}): Promise<PartitionData[]> {
  const responses: PartitionData[] = []
  for (let offset = 0; offset < end;) {
    const [data] = await fetch(stage, { t: offset }, fetching)
    if (data!.errorCode !== ErrorCode.NONE || responses.length > 50) throw new Error(`${data!.errorCode} at ${offset}`)
    responses.push(data!)
    offset = (offsetsIn(data).at(-1) ?? offset - 1) + 1
  }
  return responses
}

export async function listOffset(stage: Stage, timestamp: number, topic = 't') {
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, timestamp }] }]
  const response = await stage.ask(ListOffsetsApi, { replicaId: -1, topics, timeoutMs: 10_000 })
  return response!.topics[0]!.partitions[0]!
}

/** Retries while the response has an error, as clients do while a coordinator is loading. */
export async function untilDone<Reply extends { readonly errorCode: number }>(
  stage: Stage,
  ask: () => Promise<Reply | undefined>
): Promise<Reply> {
  for (let attempts = 1; ; attempts++) {
    const response = await ask()
    if (response?.errorCode === ErrorCode.NONE) return response
    if (attempts === 50) throw new Error(`it still fails with ${response?.errorCode}`)
    await stage.pass(200)
  }
}

export async function coordinatorOf(stage: Stage, key: string, keyType: 0 | 1): Promise<number> {
  const node = stage.cluster.nodes.find(({ up }) => up)!.id
  const find = async () =>
    (await stage.ask(FindCoordinatorApi, { keyType, coordinatorKeys: [key] }, { node }))?.coordinators[0]
  return (await untilDone(stage, find)).nodeId
}

export interface Producer {
  readonly transactionalId: string | null
  readonly producerId: number
  readonly producerEpoch: number
}

/** If the transactional id is null, the producer is idempotent but not transactional. */
export async function newProducer(stage: Stage, transactionalId: string | null): Promise<Producer> {
  const node = transactionalId === null ? 1 : await coordinatorOf(stage, transactionalId, 1)
  const request = { transactionalId, transactionTimeoutMs: 600_000, producerId: -1, producerEpoch: -1 }
  const { producerId, producerEpoch } = await untilDone(stage, () => stage.ask(InitProducerIdApi, request, { node }))
  return { transactionalId, producerId, producerEpoch }
}

/** Writes a record with an old timestamp to `t` and returns its offset. */
export async function send(stage: Stage, { transactionalId, ...id }: Producer, baseSequence = 0): Promise<number> {
  const record = { timestamp: stage.cluster.clock.wallMs() - 2 * hour, key: null, value: Buffer.alloc(600) }
  const records = buildRecordBatch({ records: [record], ...id, baseSequence, transactional: transactionalId !== null })
  const topicData = [{ name: 't', topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
  const { baseOffset } = await untilDone(stage, async () => {
    const options = { node: partitionOf(stage, 't').leader, version: 12 }
    const response = await stage.ask(ProduceApi, { transactionalId, acks: -1, timeoutMs: 5_000, topicData }, options)
    return response?.responses[0]!.partitionResponses[0]
  })
  return baseOffset
}

export async function endTransaction(stage: Stage, producer: Producer, committed: boolean): Promise<void> {
  const transactionalId = producer.transactionalId!
  const node = await coordinatorOf(stage, transactionalId, 1)
  await untilDone(stage, () => stage.ask(EndTxnApi, { ...producer, transactionalId, committed }, { node }))
  await stage.pass(100)
}
