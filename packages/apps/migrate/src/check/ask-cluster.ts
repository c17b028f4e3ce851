// Reads what the cluster serves, with the requests that clients use. Each function rejects while a broker is not ready.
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
import { DECOMPRESSED_BYTES_MAX } from './entry-replay.ts'
import { entryId, type EntryKey, type LogInventory, logName, shareStateValue, transactionValue } from './inventory.ts'
import { entryKeyOf } from './kafka-keys.ts'

/** Sends a request to one broker. */
export type Ask = <Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  version: number,
  request: RequestInput
) => Promise<Response>

/** What a coordinator reports. */
export interface Served {
  /** By entry id, in the words of `Entry.value`. */
  readonly values: Map<string, string>
  /** Classic groups in a rebalance. Their members change without a record in the log. */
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

/** Where Kafka's last leader epoch ends, by log name. Records that were written since do not move that offset. */
export async function epochEnds(ask: Ask, logs: readonly LogInventory[]): Promise<Map<string, number>> {
  const topics = Array.from(
    groupBy(logs, ({ topic }) => topic),
    ([topic, some]) => ({ topic, partitions: some.map(({ partition, leaderEpoch }) => ({ partition, leaderEpoch })) })
  )
  const response = await ask(OffsetForLeaderEpochApi, 4, { topics })
  const ends = response.topics.flatMap(({ topic, partitions }) =>
    partitions
      .filter(({ errorCode, endOffset }) => errorCode === ErrorCode.NONE && endOffset >= 0)
      .map(({ partition, endOffset }) => [logName({ topic, partition }), endOffset] as const)
  )
  return new Map(ends)
}

/** Asks one coordinator for the state of some entries, and adds it to `served`. */
export async function askCoordinator(ask: Ask, keys: readonly EntryKey[], served: Served): Promise<void> {
  for (const [type, some] of groupBy(keys, ({ kind, protocol }) => protocol ?? kind)) {
    const owners = [...new Set(some.map(({ owner }) => owner))]
    for (let from = 0; from < owners.length; from += OWNERS_PER_REQUEST) {
      const chunk = owners.slice(from, from + OWNERS_PER_REQUEST)
      if (type === 'offset') await askOffsets(ask, chunk, served)
      else if (type === 'transaction') await askTransactions(ask, chunk, served)
      else if (type === 'share partition') await askShareStates(ask, chunk, served)
      else await askGroups(ask, { protocol: type, groupIds: chunk }, served)
    }
  }
}

async function askOffsets(ask: Ask, groupIds: readonly string[], { values }: Served): Promise<void> {
  const { groups } = await ask(OffsetFetchApi, 8, { groups: groupIds.map((groupId) => ({ groupId, topics: null })) })
  for (const { groupId: owner, topics } of groups.filter(isFound)) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, committedOffset } of partitions.filter(isFound))
        values.set(entryId({ kind: 'offset', owner, item: `${name}-${partitionIndex}` }), String(committedOffset))
    }
  }
}

async function askGroups(
  ask: Ask,
  { protocol, groupIds }: { readonly protocol: string; readonly groupIds: readonly string[] },
  { values, rebalancing }: Served
): Promise<void> {
  const includeAuthorizedOperations = false
  const { groups } = await (protocol === 'classic'
    ? ask(DescribeGroupsApi, 6, { groups: groupIds, includeAuthorizedOperations })
    : protocol === 'consumer'
      ? ask(ConsumerGroupDescribeApi, 1, { groupIds, includeAuthorizedOperations })
      : ask(ShareGroupDescribeApi, 1, { groupIds, includeAuthorizedOperations }))
  for (const group of groups) {
    if (!isFound(group)) continue
    const { groupId: owner, groupState, members } = group
    if (groupState.endsWith('Rebalance')) rebalancing.add(owner)
    values.set(entryId({ kind: 'group', owner, item: '' }), `protocol ${protocol}`)
    for (const { memberId } of members)
      values.set(entryId({ kind: 'member', owner, item: memberId }), `protocol ${protocol}`)
  }
}

async function askTransactions(ask: Ask, transactionalIds: readonly string[], { values }: Served): Promise<void> {
  const { transactionStates } = await ask(DescribeTransactionsApi, 0, { transactionalIds })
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

async function askShareStates(ask: Ask, owners: readonly string[], { values }: Served): Promise<void> {
  for (const owner of owners) {
    const [, groupId, topicId, partition] = /^(.*):([^:]+):(\d+)$/s.exec(owner)!
    const topics = [{ topicId: topicId!, partitions: [{ partition: Number(partition), leaderEpoch: -1 }] }]
    const { results } = await ask(ReadShareGroupStateSummaryApi, 0, { groupId: groupId!, topics })
    for (const state of results.flatMap(({ partitions }) => partitions).filter(isFound))
      values.set(entryId({ kind: 'share partition', owner, item: '' }), shareStateValue(state))
  }
}

/** The ids of the entries for which the leader of a log has records from an offset on. */
export async function recordedSince(ask: Ask, { topic, partition }: LogInventory, from: number): Promise<Set<string>> {
  const earliest = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: EARLIEST }] }]
  const start = (await ask(ListOffsetsApi, 7, { replicaId: -1, timeoutMs: 0, topics: earliest })).topics[0]!
    .partitions[0]!
  const recorded = new Set<string>()
  for (let fetchOffset = Math.max(from, start.offset), end = Infinity; fetchOffset < end;) {
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }]
    const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic, topicId: ZERO_TOPIC_ID, partitions }] }
    const response = (await ask(FetchApi, 12, request)).responses[0]!.partitions[0]!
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
