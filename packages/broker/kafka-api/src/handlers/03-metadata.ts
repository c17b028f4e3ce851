import { ZERO_TOPIC_ID, TopicId, type BrokerId, yieldToEventLoop } from '@gregor/base'
import {
  holdsSecrets,
  internalTopics,
  isInternalTopic,
  topicNameProblem,
  type MetadataImage,
  type PartitionImage,
  type TopicImage
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  MetadataApi,
  type MetadataRequest,
  type MetadataRequestTopic,
  type MetadataResponseInput,
  type MetadataResponseTopicInput
} from '@gregor/protocol/messages/metadata'
import type { AccessPorts } from '../access/access.ts'
import { clusterOperations, topicOperations } from '../metadata/authorized-operations.ts'
import { aliveEndpoints, controllerFor } from '../metadata/endpoints.ts'
import { reachabilityOf, viewPartition } from '../metadata/partition-view.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import { CloseConnection, type RequestContext } from '../requests/request-context.ts'

type Ports = PortsOf<
  | 'nodeId'
  | 'metadata'
  | 'unreachableBrokers'
  | 'recentlyFenced'
  | 'software'
  | 'startingBrokers'
  | 'topicCreator'
  | 'settings'
  | 'scheduler'
>

/** Responses with more partitions are built one at a time. Otherwise all that waited for leaders would pile up. */
const LARGE_PARTITIONS = 1000

/**
 * Metadata: v0-13
 *
 * Behavior:
 * - Returns the topics requested by name or id. Null means all topics, as does an empty list in v0. A topic that is
 *   requested several times is returned once.
 * - A topic that does not exist is created if both the client and auto.create.topics.enable allow it. The response
 *   waits a few seconds for its leaders. The only internal topic that is created this way is __consumer_offsets.
 * - Lists the live brokers with their endpoints for the client's listener (KIP-103). Fenced brokers stay listed for ten
 *   seconds, because librdkafka loses track of a broker's partitions if the broker disappears during a leader change.
 *   Java clients from 4.4 on get only live brokers.
 * - Reports this broker as the controller, because every broker forwards requests to the active controller.
 * - Fenced or unknown replicas are offline. A partition whose leader is not alive gets LEADER_NOT_AVAILABLE.
 * - If the connection to a leader is lost and the controller has not yet decided whether that broker is alive, a
 *   response that includes its partitions waits up to 600 ms and then returns LEADER_NOT_AVAILABLE. Clients retry that
 *   error immediately, whereas they would keep using a wrong leader for seconds.
 * - While brokers are starting, a response is delayed by up to five seconds if it includes partitions that they are
 *   expected to lead.
 *
 * Version notes:
 * - v4: allowAutoTopicCreation; before v4, every request allows creation
 * - v6: LISTENER_NOT_FOUND when the leader is alive but does not have the listener (KIP-302); earlier versions get
 *   LEADER_NOT_AVAILABLE
 * - v8: authorized operations (KIP-430); without an authorizer, all are allowed
 * - v10: topic ids in the response; v12: topics requested by id
 * - v13: top-level error, for rebootstrap (KIP-1102); never set
 */
export const metadataHandler = serve(MetadataApi, (ports: Ports) => ({
  handle: metadataResponder(ports),
  failed: (failure, request, context) => {
    const { apiVersion: version, connection } = context
    const { errorCode } = failure
    const topics = (request.topics ?? []).map((topic) => failedTopic(topic, { errorCode, version }))
    if (errorCode !== ErrorCode.ILLEGAL_SASL_STATE) return { brokers: [], topics, errorCode }
    // The client has not logged in. If we returned an empty topic list, the client would conclude that there are no
    // topics. The client would also ignore a response that lists no brokers.
    if (asksForAll(request, version)) throw new CloseConnection('sent Metadata without logging in')
    const brokers = aliveEndpoints(ports.metadata.image, connection.listener)
    return { brokers: brokers.filter(({ nodeId }) => nodeId === ports.nodeId), topics, errorCode }
  },
  errorCodes: (response) => response.topics.map(({ errorCode }) => errorCode)
}))

function metadataResponder(ports: Ports) {
  let turn = Promise.resolve()
  return async (sent: MetadataRequest, context: RequestContext): Promise<MetadataResponseInput> => {
    const request = withDistinctTopics(sent)
    const missing = missingNames(ports, request, context)
    const failures = missing.length === 0 ? noFailures : await ports.topicCreator.create(missing, context)
    await settleLeaders(ports, request, context)
    const topics = knownTopics(request, { context, image: ports.metadata.image })
    if (topics.reduce((sum, { partitions }) => sum + partitions.length, 0) > LARGE_PARTITIONS)
      await (turn = turn.then(() => yieldToEventLoop(ports)))
    return respond(ports, request, { context, failures })
  }
}

function withDistinctTopics(request: MetadataRequest): MetadataRequest {
  if (request.topics === null || request.topics.length < 2) return request
  const byKey = new Map(
    request.topics.map((topic) => [topic.topicId === ZERO_TOPIC_ID ? topic.name : `id ${topic.topicId}`, topic])
  )
  return { ...request, topics: [...byKey.values()] }
}

const noFailures: ReadonlyMap<string, number> = new Map()

export function missingNames(
  { metadata: { image }, settings }: Pick<AccessPorts, 'metadata' | 'settings'>,
  request: MetadataRequest,
  context: RequestContext
): string[] {
  const autoCreates = settings()['auto.create.topics.enable']
  if (request.topics === null || !request.allowAutoTopicCreation) return []
  if (context.apiVersion === 0 && request.topics.length === 0) return []
  const missing = new Set<string>()
  for (const { name, topicId } of request.topics) {
    if (name === null || topicId !== ZERO_TOPIC_ID || image.topicByName(name) !== undefined) continue
    if (name === internalTopics.consumerOffsets || (autoCreates && !isInternalTopic(name))) missing.add(name)
  }
  return [...missing]
}

/**
 * Waits for leaders that are still starting. Also waits until the controller decides whether unreachable leaders are
 * alive. A request for all topics skips the second wait if every broker is reachable.
 */
async function settleLeaders(ports: Ports, request: MetadataRequest, context: RequestContext): Promise<void> {
  const requested = (): PartitionImage[] =>
    knownTopics(request, { context, image: ports.metadata.image }).flatMap(({ partitions }) => partitions)
  await ports.startingBrokers.awaitLeaders(requested)
  if (asksForAll(request, context.apiVersion) && !ports.unreachableBrokers.any) return
  await ports.unreachableBrokers.awaitDecision(new Set(requested().map(({ leader }) => leader)))
  // While we waited, the controller may have taken leadership away from a broker that is restarting.
  await ports.startingBrokers.awaitLeaders(requested)
}

function knownTopics(
  request: MetadataRequest,
  { context, image }: { readonly context: RequestContext; readonly image: MetadataImage }
): TopicImage[] {
  return asksForAll(request, context.apiVersion)
    ? [...image.topics.values()]
    : request.topics!.flatMap(
        ({ name, topicId }) => image.topics.get(TopicId(topicId)) ?? image.topicByName(name ?? '') ?? []
      )
}

export const asksForAll = ({ topics }: MetadataRequest, version: number): boolean =>
  topics === null || (version === 0 && topics.length === 0)

function respond(
  ports: Ports,
  request: MetadataRequest,
  { context, failures }: { context: RequestContext; failures: ReadonlyMap<string, number> }
): MetadataResponseInput {
  const { image } = ports.metadata
  const { listener } = context.connection
  const software = ports.software.of(context.connection)
  const brokers = aliveEndpoints(image, listener, (broker) => ports.recentlyFenced.isListed(broker, software))
  const operations = request.includeTopicAuthorizedOperations ? topicOperations : undefined
  const describe = topicDescriber({
    image,
    listener,
    isUnreachable: (broker) => ports.unreachableBrokers.has(broker),
    version: context.apiVersion,
    operations
  })
  return {
    brokers,
    clusterId: image.clusterId ?? null,
    controllerId: controllerFor(brokers, ports.nodeId),
    topics: requestedTopics(request, { image, version: context.apiVersion, failures, describe, operations }),
    ...(request.includeClusterAuthorizedOperations ? { clusterAuthorizedOperations: clusterOperations } : {}),
    errorCode: ErrorCode.NONE
  }
}

type Describe = (topic: TopicImage) => MetadataResponseTopicInput

interface RequestedTopic {
  readonly image: MetadataImage
  readonly version: number
  readonly failures: ReadonlyMap<string, number>
  readonly describe: Describe
  readonly operations: number | undefined
}

function requestedTopics(request: MetadataRequest, wanted: RequestedTopic): MetadataResponseTopicInput[] {
  const { image, version, describe } = wanted
  if (asksForAll(request, version)) return [...image.topics.values()].map(describe)
  return request.topics!.map((topic) => requestedTopic(topic, wanted))
}

function requestedTopic(
  wanted: MetadataRequestTopic,
  { image, version, failures, describe, operations }: RequestedTopic
): MetadataResponseTopicInput {
  const { name } = wanted
  const byId = wanted.topicId !== ZERO_TOPIC_ID
  if (version < 12 && (byId || name === null))
    return failedTopic(wanted, { errorCode: ErrorCode.INVALID_REQUEST, version })
  if (byId) {
    const topic = image.topics.get(TopicId(wanted.topicId))
    return topic === undefined
      ? failedTopic(wanted, { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, version })
      : describe(topic)
  }
  if (name === null) return failedTopic(wanted, { errorCode: ErrorCode.INVALID_REQUEST, version })
  const topic = image.topicByName(name)
  if (topic !== undefined) return describe(topic)
  const failed = failedTopic(wanted, { errorCode: failures.get(name) ?? unknownName(name), version })
  return { ...failed, topicAuthorizedOperations: operations }
}

function unknownName(name: string): number {
  return topicNameProblem(name) === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION
}

/** Before v12, a topic name in the response cannot be null. */
function failedTopic(
  { name, topicId }: MetadataRequestTopic,
  { errorCode, version }: { errorCode: number; version: number }
): MetadataResponseTopicInput {
  return { errorCode, name: name ?? (version < 12 ? '' : null), topicId, partitions: [] }
}

function topicDescriber(options: {
  readonly image: MetadataImage
  readonly listener: string
  readonly isUnreachable: (broker: BrokerId) => boolean
  readonly version: number
  readonly operations: number | undefined
}): Describe {
  const { image, listener, isUnreachable, version, operations } = options
  const unreachableCode = version >= 6 ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE
  const reachability = reachabilityOf(image, { listener, unreachableCode, isUnreachable })
  return ({ id, name, partitions }) => ({
    errorCode: ErrorCode.NONE,
    name,
    topicId: id,
    // Clients leave internal topics out when they subscribe to a pattern.
    isInternal: isInternalTopic(name) || holdsSecrets(image, name),
    partitions: partitions.map((partition) => viewPartition(partition, reachability)),
    topicAuthorizedOperations: operations
  })
}
