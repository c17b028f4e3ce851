import {
  type BrokerId,
  LeaderEpoch,
  Offset,
  pause,
  siteOfRack,
  type Clock,
  type PartitionIndex,
  type Random,
  type Scheduler,
  type TopicId
} from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  FetchApi,
  type FetchRequest,
  type FetchResponseInput,
  type FetchableTopicResponseInput,
  type PartitionDataInput
} from '@gregor/protocol/messages/fetch'
import {
  selectsByRack,
  type FetchEntry,
  type FetchOutcome,
  type FollowerReads,
  type Replicas
} from '@gregor/replication'
import { isWithheld } from '../access/secret-topics.ts'
import { endpointOf, hintedEndpoints } from '../metadata/endpoints.ts'
import { findPartition, findTopic, unknownTopicCode } from '../metadata/topic-reference.ts'
import { ResponseMemory } from '../fetch/response-memory.ts'
import type { FetchContext, FetchPartition, FetchSessionCache, Now } from '../fetch/fetch-sessions.ts'
import type { MetadataSource } from '../ports.ts'
import type { ClientQuotas } from '../quotas/client-quotas.ts'
import { serve } from '../requests/api-registry.ts'
import type { RequestContext } from '../requests/request-context.ts'

interface Ports {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly metadata: MetadataSource
  readonly replicas: Replicas
  readonly sessions: FetchSessionCache
  readonly settings: () => Pick<BrokerConfigValues, 'fetch.max.bytes' | 'replica.selector.class' | 'broker.rack'>
  readonly quotas: Pick<ClientQuotas, 'fetchBytesMax' | 'chargeFetch'>
}

/** The replica id that the kafka-replica-verification tool sends when it compares replicas. */
const DEBUGGING_CONSUMER_ID = -2
/** The response size limit for kafka-replica-verification. */
const COMPARED_BYTES_MAX = 1_048_576

/** The first version that has a rack id and allows fetching from followers (KIP-392). */
const RACK_VERSION = 11

/** The first version with diverging epochs and leader hints. */
const EPOCHS_VERSION = 12

/**
 * Fetch: v4-18
 *
 * Behavior:
 * - The leader returns complete batches below the high watermark, or below the last stable offset for read_committed.
 * - Waits up to maxWaitMs for minBytes across all partitions. An error in any partition is returned immediately. The
 *   wait ends when the connection closes.
 * - If the broker is low on response memory, the response has fewer records. If no memory becomes available within
 *   maxWaitMs, it has no records. Error responses do not need response memory.
 * - A client that has exceeded its consumer_byte_rate gets an empty response immediately, and receives the records
 *   after the throttle time (KIP-219).
 * - Incremental sessions (KIP-227) are supported. If no slot is free, every fetch is a full fetch (session id 0).
 * - Followers replicate over inter-broker streams, not through this API. A request with a replica id is always
 *   rejected, so that no client can pose as an in-sync replica (CVE-2018-1288).
 * - Only brokers can read the topic of job definitions, which holds passwords.
 * - Replica id -2 is used by kafka-replica-verification. Every replica serves it from its own log.
 * - A read_committed response lists the aborted transactions that overlap its records; the client drops those records.
 * - With replica.selector.class, the leader redirects the client to an in-sync replica in the client's rack or site,
 *   and followers serve reads up to their own high watermark (KIP-392). A follower never redirects to another replica.
 *   If it cannot serve a read, it sends the client back to the leader with NOT_LEADER_OR_FOLLOWER.
 *
 * Version notes:
 * - v7: sessions; v9: leader epochs (KIP-320); v11: rack id
 * - v12: flexible, diverging epochs (KIP-595), leader hints; v13: topic ids instead of names
 * - v15: replica state instead of the replica id; v16: endpoints of the hinted leaders (KIP-951)
 * - v17, v18: follower-only fields, ignored
 */
export const fetchHandler = serve(FetchApi, (ports: Ports) => ({
  handle: (request, context) => fetch(ports, request, context),
  failed: ({ errorCode }, { topics }) => ({
    errorCode,
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        errorCode,
        highWatermark: -1,
        abortedTransactions: [],
        records: null
      }))
    }))
  }),
  errorCodes: function* (response) {
    yield response.errorCode ?? ErrorCode.NONE
    for (const { partitions } of response.responses) for (const { errorCode } of partitions) yield errorCode
  }
}))

interface Call {
  readonly ports: Ports
  readonly request: FetchRequest
  readonly context: RequestContext
  readonly fetch: FetchContext
  readonly plan: ReadPlan
}

function fetch(
  ports: Ports,
  request: FetchRequest,
  context: RequestContext
): FetchResponseInput | Promise<FetchResponseInput | undefined> {
  const byId = context.apiVersion >= 13
  if (request.replicaId >= 0 || request.replicaState.replicaId >= 0) return refuseReplica(request, context.apiVersion)
  const begun = ports.sessions.begin(
    sessionRequest(request, { byId, principal: context.connection.principal }),
    nowOf(ports)
  )
  if (!begun.ok) return failure(begun.error)
  const plan = planRead(ports.metadata.image, begun.value.partitions, { byId, context })
  const call: Call = { ports, request, context, fetch: begun.value, plan }
  if (plan.entries.length === 0) return respond(call, [])
  const compares =
    request.replicaId === DEBUGGING_CONSUMER_ID || request.replicaState.replicaId === DEBUGGING_CONSUMER_ID
  return compares ? compare(call) : read(call)
}

const nowOf = ({ clock, random }: Ports): Now => ({
  nowMs: clock.monotonicMs(),
  newId: () => 1 + random.int(0x7fffffff)
})

function sessionRequest(request: FetchRequest, { byId, principal }: { byId: boolean; principal: string }) {
  const { sessionId, sessionEpoch } = request
  const requested = request.topics.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(
      ({ partition, fetchOffset, partitionMaxBytes, currentLeaderEpoch, lastFetchedEpoch }): FetchPartition => ({
        topic: byId ? topicId : topic,
        partition,
        fetchOffset,
        maxBytes: partitionMaxBytes,
        currentLeaderEpoch,
        lastFetchedEpoch
      })
    )
  )
  const forgotten = request.forgottenTopicsData.flatMap(({ topic, topicId, partitions }) =>
    partitions.map((partition) => ({ topic: byId ? topicId : topic, partition }))
  )
  return { sessionId, sessionEpoch, usesTopicIds: byId, principal, partitions: requested, forgotten }
}

function read(call: Call): Promise<FetchResponseInput | undefined> {
  const { ports, request, context, plan } = call
  const maxBytes = Math.min(request.maxBytes, ports.settings()['fetch.max.bytes'], ports.quotas.fetchBytesMax(context))
  const room = context.memory && new ResponseMemory(context.memory, ports.scheduler, request.maxWaitMs)
  return new Promise((resolve, reject) => {
    let responded = false
    let release: (() => void) | undefined
    const cancel = ports.replicas.fetch(
      {
        maxWaitMs: plan.failed ? 0 : request.maxWaitMs,
        minBytes: Math.min(request.minBytes, maxBytes),
        maxBytes,
        readCommitted: isReadCommitted(request),
        followerReads: followerReads(call),
        entries: plan.entries,
        allowsSlices: context.connection.sendsSlices,
        room
      },
      (outcomes) => {
        responded = true
        release?.()
        try {
          resolve(respond(call, outcomes))
        } catch (error) {
          reject(error)
        }
      }
    )
    if (responded) return
    release = context.onGone(() => {
      cancel()
      room?.close()
      resolve(undefined)
    })
  })
}

/** Returns the client's options for reading from followers, or undefined if the client reads only from leaders. */
function followerReads({ ports, request, context }: Call): FollowerReads | undefined {
  const settings = ports.settings()
  if (context.apiVersion < RACK_VERSION || !selectsByRack(settings)) return undefined
  const { rackId } = request
  if (rackId === '' || rackId === settings['broker.rack']) return NO_PREFERRED_REPLICAS
  const { image } = ports.metadata
  const rackOf = (broker: BrokerId): string => endpointOf(image, broker, context.connection.listener)?.rack ?? ''
  const isNear = (broker: BrokerId): boolean => rackOf(broker) === rackId
  const site = siteOfRack(rackId)
  if (site === siteOfRack(settings['broker.rack'] ?? '')) return { isNear }
  return { isNear, isInSite: (broker) => siteOfRack(rackOf(broker)) === site }
}

/** Used if the client specifies no rack or is in the same rack as this broker. */
const NO_PREFERRED_REPLICAS: FollowerReads = { isNear: () => false }

/**
 * Reads from local replicas for the kafka-replica-verification tool. An empty response is delayed by maxWaitMs so that
 * the tool does not poll in a tight loop.
 */
async function compare(call: Call): Promise<FetchResponseInput> {
  const { ports, request, plan } = call
  const bytesMax = Math.min(request.maxBytes, COMPARED_BYTES_MAX)
  const outcomes = await ports.replicas.readCopies(plan.entries, bytesMax)
  if (request.maxWaitMs > 0 && outcomes.every(({ errorCode, records }) => errorCode === 0 && records.length === 0)) {
    await pause(ports.scheduler, request.maxWaitMs)
  }
  return respond(call, outcomes)
}

/** Where a partition's result comes from: a fetched entry, or an error that was found before the fetch. */
interface PlannedPartition {
  /** The index of the fetched entry, or -1 if the partition is not being fetched. */
  readonly entry: number
  readonly errorCode: number
}

interface ReadPlan {
  readonly planned: readonly PlannedPartition[]
  readonly entries: readonly FetchEntry[]
  /** True if some partition cannot be read. The fetch then does not wait for data on the other partitions. */
  readonly failed: boolean
}

function planRead(
  image: MetadataImage,
  partitions: readonly FetchPartition[],
  { byId, context }: { readonly byId: boolean; readonly context: RequestContext }
): ReadPlan {
  const entries: FetchEntry[] = []
  const planned = partitions.map((requested): PlannedPartition => {
    const reference = byId ? { id: requested.topic } : { name: requested.topic }
    const topic = findTopic(image, reference)
    const name = byId ? topic?.name : requested.topic
    if (name !== undefined && (context.mayUseTopic?.(name) === false || isWithheld(image, name, context.connection)))
      return { entry: -1, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }
    if (topic === undefined) return { entry: -1, errorCode: unknownTopicCode(reference) }
    const partition = findPartition(topic, requested.partition)
    if (partition === undefined) return { entry: -1, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
    entries.push(entryOf(requested, topic.id, partition))
    return { entry: entries.length - 1, errorCode: ErrorCode.NONE }
  })
  return { planned, entries, failed: entries.length < partitions.length }
}

function entryOf(requested: FetchPartition, topicId: TopicId, partition: PartitionIndex): FetchEntry {
  return {
    topicId,
    partition,
    fetchOffset: Offset(requested.fetchOffset),
    maxBytes: requested.maxBytes,
    currentLeaderEpoch: LeaderEpoch(requested.currentLeaderEpoch),
    lastFetchedEpoch: LeaderEpoch(requested.lastFetchedEpoch)
  }
}

const isReadCommitted = ({ isolationLevel }: FetchRequest): boolean => isolationLevel === 1

function respond({ ports, request, context, fetch, plan }: Call, read: readonly FetchOutcome[]): FetchResponseInput {
  for (const { lease } of read) if (lease !== undefined) context.leases?.push(lease)
  const throttleTimeMs = ports.quotas.chargeFetch(context, read)
  if (throttleTimeMs > 0) {
    const skipped = fetch.skip()
    if (!skipped.ok) return failure(skipped.error)
    return { errorCode: ErrorCode.NONE, throttleTimeMs, sessionId: skipped.value, responses: [] }
  }
  const outcomes = plan.planned.map(({ entry, errorCode }) => read[entry] ?? failedOutcome(errorCode))
  const answer = fetch.finish(outcomes, nowOf(ports))
  if (!answer.ok) return failure(answer.error)
  const { sessionId, included } = answer.value
  const { apiVersion, connection } = context
  const responses = groupByTopic(included, { partitions: fetch.partitions, outcomes, request, version: apiVersion })
  const hints = outcomes.map(({ leaderHint }) => leaderHint)
  return {
    errorCode: ErrorCode.NONE,
    sessionId,
    responses,
    nodeEndpoints: apiVersion >= 16 ? hintedEndpoints(ports.metadata.image, hints, connection.listener) : []
  }
}

const NO_RECORDS = Buffer.alloc(0)

function failedOutcome(errorCode: number): FetchOutcome {
  return {
    errorCode,
    highWatermark: Offset(-1),
    lastStableOffset: Offset(-1),
    logStartOffset: Offset(-1),
    records: NO_RECORDS,
    aborted: undefined,
    divergingEpoch: undefined,
    leaderHint: undefined
  }
}

interface MutableTopic extends FetchableTopicResponseInput {
  readonly partitions: PartitionDataInput[]
}

function groupByTopic(
  included: readonly number[],
  options: {
    readonly partitions: readonly FetchPartition[]
    readonly outcomes: readonly FetchOutcome[]
    readonly request: FetchRequest
    readonly version: number
  }
): FetchableTopicResponseInput[] {
  const { partitions, outcomes, request, version } = options
  const topics = new Map<string, MutableTopic>()
  for (const index of included) {
    const requested = partitions[index]!
    let topic = topics.get(requested.topic)
    if (topic === undefined) {
      // Only one of these two fields is encoded, depending on the request version.
      topic = { topic: requested.topic, topicId: requested.topic, partitions: [] }
      topics.set(requested.topic, topic)
    }
    topic.partitions.push(partitionData(requested, outcomes[index]!, { request, version }))
  }
  return [...topics.values()]
}

function partitionData(
  { partition }: FetchPartition,
  outcome: FetchOutcome,
  { request, version }: { readonly request: FetchRequest; readonly version: number }
): PartitionDataInput {
  const { errorCode, highWatermark, lastStableOffset, logStartOffset, records } = outcome
  const data = {
    partitionIndex: partition,
    errorCode,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    abortedTransactions: isReadCommitted(request) || errorCode !== ErrorCode.NONE ? (outcome.aborted ?? []) : null,
    preferredReadReplica: outcome.preferredReplica ?? -1,
    records
  }
  if (version < EPOCHS_VERSION) return data
  return { ...data, divergingEpoch: outcome.divergingEpoch, currentLeader: outcome.leaderHint }
}

const failure = (errorCode: number): FetchResponseInput => ({ errorCode, sessionId: 0, responses: [] })

/** Before v7 there is no top-level error, so the error is set on each partition. */
function refuseReplica(request: FetchRequest, version: number): FetchResponseInput {
  if (version >= 7) return failure(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
  const responses = request.topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      highWatermark: -1,
      abortedTransactions: [],
      records: null
    }))
  }))
  return { errorCode: ErrorCode.NONE, responses }
}
