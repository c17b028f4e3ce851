// Reads the cluster's state through the ordinary client APIs. Each function rejects if a broker is not ready.
import { groupBy, ZERO_TOPIC_ID } from '@gregor/base'
import {
  type Api,
  attributesOf,
  batchesOf,
  ErrorCode,
  errorInfo,
  isControl,
  lastOffsetOf,
  recordsOf
} from '@gregor/protocol'
import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { DescribeTransactionsApi } from '@gregor/protocol/messages/describe-transactions'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { OffsetForLeaderEpochApi } from '@gregor/protocol/messages/offset-for-leader-epoch'
import { ReadShareGroupStateSummaryApi } from '@gregor/protocol/messages/read-share-group-state-summary'
import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import { StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import { DECOMPRESSED_BYTES_MAX } from './entry-replay.ts'
import {
  entryId,
  type EntryKey,
  type GroupProtocol,
  type LogInventory,
  logName,
  shareStateValue,
  transactionValue
} from './inventory.ts'
import { entryKeyOf } from './kafka-keys.ts'

export type SendRequest = <Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  version: number,
  request: RequestInput
) => Promise<Response>

export interface Served {
  /** Reported values by entry id, in the same format as `Entry.value`. */
  readonly values: Map<string, string>
  /** Classic groups that are rebalancing. Their membership can change even though no record is written. */
  readonly rebalancing: Set<string>
}

const OWNERS_PER_REQUEST = 100
const EARLIEST = -2
const FETCH_BYTES = 1024 * 1024
const notFound: readonly number[] = [
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
]

function isFound({ errorCode }: { readonly errorCode: number }): boolean {
  if (errorCode === ErrorCode.NONE || notFound.includes(errorCode)) return errorCode === ErrorCode.NONE
  throw new Error(errorInfo(errorCode).name)
}

/** Returns the end offset of Kafka's last leader epoch, by log name. Later writes do not change that offset. */
export async function epochEnds(send: SendRequest, logs: readonly LogInventory[]): Promise<Map<string, number>> {
  const topics = Array.from(
    groupBy(logs, ({ topic }) => topic),
    ([topic, some]) => ({ topic, partitions: some.map(({ partition, leaderEpoch }) => ({ partition, leaderEpoch })) })
  )
  const response = await send(OffsetForLeaderEpochApi, 4, { topics })
  const ends = response.topics.flatMap(({ topic, partitions }) =>
    partitions
      .filter(({ errorCode, endOffset }) => errorCode === ErrorCode.NONE && endOffset >= 0)
      .map(({ partition, endOffset }) => [logName({ topic, partition }), endOffset] as const)
  )
  return new Map(ends)
}

/** Queries one coordinator for the state of the given entries and adds the results to `served`. */
export async function queryCoordinator(send: SendRequest, keys: readonly EntryKey[], served: Served): Promise<void> {
  for (const [type, some] of groupBy(keys, ({ kind, protocol }) => protocol ?? kind)) {
    const owners = [...new Set(some.map(({ owner }) => owner))]
    for (let from = 0; from < owners.length; from += OWNERS_PER_REQUEST) {
      const chunk = owners.slice(from, from + OWNERS_PER_REQUEST)
      if (type === 'offset') await queryOffsets(send, chunk, served)
      else if (type === 'transaction') await queryTransactions(send, chunk, served)
      else if (type === 'share partition') await queryShareStates(send, chunk, served)
      else if (type !== 'group' && type !== 'member') await queryGroups(send, type, chunk, served)
    }
  }
}

async function queryOffsets(send: SendRequest, groupIds: readonly string[], { values }: Served): Promise<void> {
  const { groups } = await send(OffsetFetchApi, 8, { groups: groupIds.map((groupId) => ({ groupId, topics: null })) })
  for (const { groupId: owner, topics } of groups.filter(isFound)) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, committedOffset } of partitions.filter(isFound))
        values.set(entryId({ kind: 'offset', owner, item: `${name}-${partitionIndex}` }), String(committedOffset))
    }
  }
}

async function queryGroups(
  send: SendRequest,
  protocol: GroupProtocol,
  groupIds: string[],
  { values, rebalancing }: Served
): Promise<void> {
  const request = { groupIds, includeAuthorizedOperations: false }
  const describe = {
    classic: () => send(DescribeGroupsApi, 6, { groups: groupIds, includeAuthorizedOperations: false }),
    consumer: () => send(ConsumerGroupDescribeApi, 1, request),
    share: () => send(ShareGroupDescribeApi, 1, request),
    streams: () => send(StreamsGroupDescribeApi, 0, request)
  }
  const { groups } = await describe[protocol]()
  for (const group of groups) {
    if (!isFound(group)) continue
    const { groupId: owner, groupState, members } = group
    if (groupState.endsWith('Rebalance')) rebalancing.add(owner)
    values.set(entryId({ kind: 'group', owner, item: '' }), `protocol ${protocol}`)
    for (const { memberId } of members)
      values.set(entryId({ kind: 'member', owner, item: memberId }), `protocol ${protocol}`)
  }
}

async function queryTransactions(
  send: SendRequest,
  transactionalIds: readonly string[],
  { values }: Served
): Promise<void> {
  const { transactionStates } = await send(DescribeTransactionsApi, 0, { transactionalIds })
  for (const described of transactionStates.filter(isFound)) {
    const partitions = described.topics.flatMap(({ topic, partitions: indexes }) =>
      indexes.map((partition) => logName({ topic, partition }))
    )
    values.set(
      entryId({ kind: 'transaction', owner: described.transactionalId, item: '' }),
      transactionValue({ ...described, state: described.transactionState, partitions })
    )
  }
}

async function queryShareStates(send: SendRequest, owners: readonly string[], { values }: Served): Promise<void> {
  for (const owner of owners) {
    const [, groupId, topicId, partition] = /^(.*):([^:]+):(\d+)$/s.exec(owner)!
    const topics = [{ topicId: topicId!, partitions: [{ partition: Number(partition), leaderEpoch: -1 }] }]
    const { results } = await send(ReadShareGroupStateSummaryApi, 0, { groupId: groupId!, topics })
    for (const state of results.flatMap(({ partitions }) => partitions).filter(isFound))
      values.set(entryId({ kind: 'share partition', owner, item: '' }), shareStateValue(state))
  }
}

/** Returns the ids of the entries that have records at or after offset `from` in the leader's log. */
export async function recordedSince(
  send: SendRequest,
  { topic, partition }: LogInventory,
  from: number
): Promise<Set<string>> {
  const earliest = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: EARLIEST }] }]
  const start = (await send(ListOffsetsApi, 7, { replicaId: -1, timeoutMs: 0, topics: earliest })).topics[0]!
    .partitions[0]!
  const recorded = new Set<string>()
  for (let fetchOffset = Math.max(from, start.offset), end = Infinity; fetchOffset < end;) {
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }]
    const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic, topicId: ZERO_TOPIC_ID, partitions }] }
    const response = (await send(FetchApi, 12, request)).responses[0]!.partitions[0]!
    if (response.errorCode !== ErrorCode.NONE) throw new Error(errorInfo(response.errorCode).name)
    end = Math.min(end, response.highWatermark)
    const records = response.records ?? Buffer.alloc(0)
    if (records.length === 0) break
    for (const { position: at } of batchesOf(records)) {
      fetchOffset = lastOffsetOf(records, at) + 1
      if (isControl(attributesOf(records, at))) continue
      for (const { key, offset } of recordsOf(records, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX })) {
        const entryKey = key === null || offset < from ? undefined : entryKeyOf(topic, key)
        if (entryKey !== undefined) recorded.add(entryId(entryKey))
      }
    }
  }
  return recorded
}
