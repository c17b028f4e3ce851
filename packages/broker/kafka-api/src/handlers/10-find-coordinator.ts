import { NO_BROKER } from '@gregor/base'
import { isShareKeyName } from '@gregor/coordinator'
import { finalizedLevel, internalTopics, shareGroupsAreOff, shareVersion } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  FindCoordinatorApi,
  type Coordinator,
  type FindCoordinatorRequest,
  type FindCoordinatorResponseInput
} from '@gregor/protocol/messages/find-coordinator'
import { coordinatorPartition } from '../groups/coordinator-partition.ts'
import { endpointOf } from '../metadata/endpoints.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { stateTopicProblem } from '../share-state/state-topic.ts'
import { ensureInternalTopic } from '../metadata/topic-creator.ts'

type Ports = PortsOf<'metadata' | 'unreachableBrokers' | 'startingBrokers' | 'topicCreator' | 'config'>

export const KeyType = { group: 0, transaction: 1, share: 2 } as const

/** Starting with this version, a request can have several keys (KIP-699). */
export const BATCHED_VERSION = 4

/** The first version that supports share groups (KIP-932). */
export const SHARE_VERSION = 6

/**
 * FindCoordinator: v0-6
 *
 * Behavior:
 * - The coordinator of a group is the leader of its partition of __consumer_offsets. The coordinator of a transactional
 *   id is the leader of its partition of __transaction_state. The first request creates the topic and waits a few
 *   seconds for its leaders. If there are fewer live brokers than the topic's replication factor, the response is
 *   COORDINATOR_NOT_AVAILABLE, which clients retry.
 * - If the connection to the coordinator's broker is lost and the controller has not yet decided whether that broker is
 *   alive, the response waits up to 600 ms and then returns COORDINATOR_NOT_AVAILABLE. While brokers are starting, the
 *   response waits up to five seconds for the expected leaders.
 * - The coordinator of a share partition, `group:topicId:partition`, is the leader of its partition of
 *   __share_group_state. Clients do not need it, because a share group uses the ordinary group coordinator.
 *
 * Version notes:
 * - v1: key types, error messages; v4: multiple keys; v6: share groups (KIP-932)
 */
export const findCoordinatorHandler = serve(FindCoordinatorApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const keys = context.apiVersion >= BATCHED_VERSION ? request.coordinatorKeys : [request.key]
    const coordinators = await findAll(ports, { keys, keyType: request.keyType }, context)
    return respond(coordinators, context.apiVersion)
  },
  failed: ({ errorCode, errorMessage }, { key: only, coordinatorKeys }, { apiVersion }) => {
    const keys = apiVersion >= BATCHED_VERSION ? coordinatorKeys : [only]
    const coordinators = keys.map((key) => failed(key, errorCode, errorMessage))
    return respond(coordinators, apiVersion)
  },
  errorCodes: ({ errorCode = 0, coordinators = [] }) => [
    errorCode,
    ...coordinators.map((coordinator) => coordinator.errorCode)
  ]
}))

/** Returns the topic that stores the state for a key type, or undefined if the type is unsupported. */
function topicOf(keyType: number, version: number): string | undefined {
  if (keyType === KeyType.share && version >= SHARE_VERSION) return internalTopics.shareGroupState
  if (keyType === KeyType.group) return internalTopics.consumerOffsets
  return keyType === KeyType.transaction ? internalTopics.transactionState : undefined
}

async function findAll(
  ports: Ports,
  { keys, keyType }: { readonly keys: readonly string[]; readonly keyType: FindCoordinatorRequest['keyType'] },
  context: RequestContext
): Promise<Coordinator[]> {
  const topic = topicOf(keyType, context.apiVersion)
  if (topic === undefined) {
    return keys.map((key) => failed(key, ErrorCode.INVALID_REQUEST, `Unknown coordinator type ${keyType}`))
  }
  if (keyType === KeyType.share && finalizedLevel(ports.metadata.image, shareVersion) === 0) {
    return keys.map((key) => failed(key, ErrorCode.UNSUPPORTED_VERSION, shareGroupsAreOff))
  }
  await ensureInternalTopic(ports, topic, context)
  const { image } = ports.metadata
  const partitions = image.topicByName(topic)?.partitions ?? []
  const indexOf = (key: string): number => coordinatorPartition(image, { topic, key })?.index ?? -1
  await ports.startingBrokers.awaitLeaders(() => keys.flatMap((key) => partitions[indexOf(key)] ?? []))
  const leaders = keys.map((key) => coordinatorPartition(image, { topic, key })?.leader ?? NO_BROKER)
  await ports.unreachableBrokers.awaitDecision(new Set(leaders))
  return keys.map((key) => findOne(ports, { topic, key }, context.connection.listener))
}

function findOne(
  { metadata, unreachableBrokers, config }: Ports,
  { topic, key }: { readonly topic: string; readonly key: string },
  listener: string
): Coordinator {
  const { image } = metadata
  if (topic === internalTopics.shareGroupState) {
    if (!isShareKeyName(key)) return failed(key, ErrorCode.INVALID_REQUEST, 'The key must be group:topicId:partition')
    const problem = stateTopicProblem(image, config.values)
    if (problem !== undefined) return failed(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, problem)
  }
  const leader = coordinatorPartition(image, { topic, key })?.leader
  if (leader === undefined) return failed(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, `${topic} cannot be created yet`)
  const endpoint = unreachableBrokers.has(leader) ? undefined : endpointOf(image, leader, listener)
  if (endpoint === undefined) {
    return failed(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, `The coordinator's partition of ${topic} has no leader`)
  }
  const { nodeId, host, port } = endpoint
  return { key, nodeId, host, port, errorCode: ErrorCode.NONE, errorMessage: null }
}

function failed(key: string, errorCode: number, errorMessage: string): Coordinator {
  return { key, nodeId: NO_BROKER, host: '', port: -1, errorCode, errorMessage }
}

function respond(coordinators: readonly Coordinator[], version: number): FindCoordinatorResponseInput {
  return version >= BATCHED_VERSION ? { coordinators } : { ...coordinators[0]! }
}
