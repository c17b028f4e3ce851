import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { TxnOffsetCommitApi } from '@gregor/protocol/messages/txn-offset-commit'
import type { RawClient } from './raw-client.ts'
import { StreamsTranscript } from '../java/streams-requests.ts'
import { topologyOf } from '../java/streams.ts'
import { until } from '../until.ts'

/** Repeats a request while its error is retriable. */
const settled = <Response extends { readonly errorCode: number }>(send: () => Promise<Response>): Promise<Response> =>
  until('the coordinator is ready', async () => {
    const response = await send()
    return response.errorCode !== ErrorCode.NONE && errorInfo(response.errorCode).retriable ? undefined : response
  })

/**
 * Rebalances a streams group and a consumer group over a topic with two partitions, and then commits with valid and
 * invalid epochs. For each case, it returns the error codes of OffsetCommit v9, and of TxnOffsetCommit v5 and v6.
 */
export async function commitsAfterRebalance(client: RawClient, topic: string): Promise<Record<string, number[]>> {
  const commit = await committer(client, topic)
  const codes: Record<string, number[]> = { 'unknown group': await commit('commits-none', 'a', 1, 0) }
  for (const rebalance of [rebalanceStreams, rebalanceConsumers]) {
    const groupId = `commits-${rebalance.name}`
    const { before, after, kept } = await rebalance(client, groupId, topic)
    const cases = {
      'old epoch, kept partition': ['a', before, kept],
      'old epoch, lost partition': ['a', before, 1 - kept],
      'old epoch, gained partition': ['b', before, 1 - kept],
      'current epoch, lost partition': ['a', after, 1 - kept],
      'future epoch': ['a', after + 1, kept],
      'unknown member': ['z', after, kept]
    } as const
    for (const [name, [memberId, epoch, partition]] of Object.entries(cases))
      codes[`${rebalance.name}: ${name}`] = await commit(groupId, memberId, epoch, partition)
  }
  return codes
}

async function committer(client: RawClient, name: string) {
  const transactionalId = 'commits'
  const metadata = await client.request(MetadataApi, 12, { topics: [{ name, topicId: ZERO_TOPIC_ID }] })
  const { topicId } = metadata.topics[0]!
  await settled(() => client.request(FindCoordinatorApi, 3, { key: transactionalId, keyType: 1 }))
  const { producerId, producerEpoch } = await settled(() =>
    client.request(InitProducerIdApi, 5, { transactionalId, transactionTimeoutMs: 60_000 })
  )
  return async (groupId: string, memberId: string, generationIdOrMemberEpoch: number, partitionIndex: number) => {
    const topics = [{ name, topicId, partitions: [{ partitionIndex, committedOffset: 0, committedMetadata: '' }] }]
    const message = { groupId, memberId, generationIdOrMemberEpoch, topics, transactionalId, producerId, producerEpoch }
    const codes: number[] = []
    for (const send of [
      () => client.request(OffsetCommitApi, 9, message),
      () => client.request(TxnOffsetCommitApi, 5, message),
      () => client.request(TxnOffsetCommitApi, 6, message)
    ])
      codes.push((await settled(async () => (await send()).topics[0]!.partitions[0]!)).errorCode)
    return codes
  }
}

/** Member a owns both partitions at the epoch `before`. Then b joins, and a keeps one of them at the epoch `after`. */
interface Rebalance {
  readonly before: number
  readonly after: number
  readonly kept: number
}

async function rebalanceStreams(client: RawClient, groupId: string, topic: string): Promise<Rebalance> {
  const group = new StreamsTranscript(client, { groupId, topology: topologyOf({ sourceTopics: [topic] }) })
  const a = await group.join('a')
  await group.beat(a)
  const before = a.epoch
  const b = await group.join('b')
  for (const thread of [b, a, b, a, b, a]) await group.beat(thread)
  return { before, after: a.epoch, kept: a.request().activeTasks![0]!.partitions[0]! }
}

async function rebalanceConsumers(client: RawClient, groupId: string, topic: string): Promise<Rebalance> {
  const member = (memberId: string) => ({
    memberId,
    memberEpoch: 0,
    topicPartitions: [] as readonly { readonly topicId: string; readonly partitions: readonly number[] }[]
  })
  const [a, b] = [member('a'), member('b')]
  const beat = async (own: typeof a): Promise<number | undefined> => {
    const message = { ...own, groupId, rebalanceTimeoutMs: 60_000, subscribedTopicNames: [topic] }
    const { memberEpoch, assignment } = await settled(() => client.request(ConsumerGroupHeartbeatApi, 1, message))
    Object.assign(own, { memberEpoch }, assignment)
    return own.topicPartitions[0]?.partitions.length
  }
  await until('a has both partitions', async () => (await beat(a)) === 2)
  const before = a.memberEpoch
  await until('b has a partition', () => beat(a).then(() => beat(b)))
  return { before, after: a.memberEpoch, kept: a.topicPartitions[0]!.partitions[0]! }
}
