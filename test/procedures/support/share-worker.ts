import { randomBytes } from 'node:crypto'
import { ErrorCode } from '@gregor/protocol'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { ShareAcknowledgeApi } from '@gregor/protocol/messages/share-acknowledge'
import { ShareFetchApi } from '@gregor/protocol/messages/share-fetch'
import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { type Client, ok, okOrDone } from './client.ts'
import { committedEntries, type Entry } from './ledger.ts'

const ACCEPT = 1
/** In this mode, the leader acquires at most `maxRecords` records (KIP-1206). */
const RECORD_LIMIT_MODE = 1

export interface Delivery {
  readonly job: Entry
  /** False if the leader did not confirm the acknowledgement, in which case the message may be delivered again. */
  confirmed: boolean
}

/**
 * Joins the share group that has the same name as the topic. Fetches once from partition 0, accepts the messages, and
 * leaves the group.
 */
export async function acceptJobs(client: Client, topic: string, maxRecords: number): Promise<Delivery[]> {
  const member = { groupId: topic, memberId: randomBytes(16).toString('base64url') }
  const heartbeat = (memberEpoch: number, check: (response: { readonly errorCode: number }) => unknown) =>
    client.atCoordinator('group', topic, async (connection) =>
      check(
        await connection.request(ShareGroupHeartbeatApi, 1, { ...member, memberEpoch, subscribedTopicNames: [topic] })
      )
    )
  const deliveries: Delivery[] = []
  await client.atLeader(topic, 0, async (connection) => {
    await heartbeat(0, ok)
    const { topicId } = await client.describe(topic)
    const topics = (offsets: readonly number[]) => {
      const acknowledgementBatches = offsets.map((at) => ({
        firstOffset: at,
        lastOffset: at,
        acknowledgeTypes: [ACCEPT]
      }))
      return [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }]
    }
    const { responses } = ok(
      await connection.request(ShareFetchApi, 2, {
        ...member,
        shareSessionEpoch: 0,
        maxWaitMs: 300,
        minBytes: 1,
        maxRecords,
        batchSize: maxRecords,
        shareAcquireMode: RECORD_LIMIT_MODE,
        topics: topics([]),
        forgottenTopicsData: []
      })
    )
    const data = responses[0]?.partitions[0]
    if (data === undefined || ok(data).acquiredRecords.length === 0) return
    const taken = committedEntries(data.records, 0, [])
      .filter(({ offset }) =>
        data.acquiredRecords.some((range) => range.firstOffset <= offset && offset <= range.lastOffset)
      )
      .map((job) => ({ job, confirmed: false }))
    deliveries.push(...taken)
    const request = { ...member, shareSessionEpoch: -1, topics: topics(taken.map(({ job }) => job.offset)) }
    ok(ok(await connection.request(ShareAcknowledgeApi, 2, request)).responses[0]!.partitions[0]!)
    for (const delivery of taken) delivery.confirmed = true
  })
  // Kafka also responds with UNKNOWN_MEMBER_ID if the member has already left, or if its session has expired.
  await heartbeat(-1, (response) => okOrDone(response, ErrorCode.UNKNOWN_MEMBER_ID))
  return deliveries
}

/** Returns the persisted start offset of the topic's share group. All messages below it are finished. */
export function startOffsetOf(client: Client, topic: string): Promise<number> {
  const groups = [{ groupId: topic, topics: [{ topicName: topic, partitions: [0] }] }]
  return client.atCoordinator('group', topic, async (connection) => {
    const response = await connection.request(DescribeShareGroupOffsetsApi, 0, { groups })
    return ok(ok(response.groups[0]!).topics[0]!.partitions[0]!).startOffset
  })
}
