import type { BrokerConfigValues } from '@gregor/config'
import { internalTopics, topicNameProblem } from '@gregor/metadata'
import { ErrorCode, errorInfo, ProtocolError } from '@gregor/protocol'
import { CreateTopicsApi, type CreatableTopicInput } from '@gregor/protocol/messages/create-topics'
import { actor, type AuditLog } from '../audit/audit-log.ts'
import type { AdminForwarder, MetadataSource } from '../ports.ts'
import { forwardedFrom } from '../requests/forward.ts'
import type { Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { shareGroupStateSpec } from '../share-state/state-topic.ts'
import { awaitImage, topicServes } from './await-image.ts'
import { createLinkedTopics, hasForwardingLink, type LinkedTopicPorts } from './linked-topics.ts'

/** The maximum number of topics that are created at the same time. The rest are created when the client retries. */
const CREATIONS_MAX = 1000

/** How long to wait for the leaders of a new topic. After that, the client has to retry. */
const LEADER_WAIT_MS = 3000

const CREATE_TOPICS_VERSION = 7

export type TopicUser = Pick<RequestContext, 'connection' | 'clientId'>

/** Auto-creates the topics that clients request. Also creates internal topics when they are first needed. */
export interface TopicCreator {
  /**
   * Resolves when the topics have leaders, or after a few seconds. The result has an error code for each topic that
   * cannot be created. If a topic is already being created, the call waits for that creation instead of starting
   * another.
   */
  create(names: readonly string[], user: TopicUser): Promise<ReadonlyMap<string, number>>
}

/** Creates an internal topic if it does not exist. The caller must check the metadata to see whether this succeeded. */
export async function ensureInternalTopic(
  { metadata, topicCreator }: { readonly metadata: MetadataSource; readonly topicCreator: TopicCreator },
  name: string,
  user: TopicUser
): Promise<void> {
  if (metadata.image.topicByName(name) === undefined) await topicCreator.create([name], user)
}

export interface TopicCreationPorts extends LinkedTopicPorts {
  readonly controller: AdminForwarder
  readonly settings: BrokerConfigValues
  /** Undefined if this instance creates topics only on the broker's own behalf. */
  readonly audit?: AuditLog
}

export function createTopicCreator(ports: TopicCreationPorts): TopicCreator {
  const inFlight = new Map<string, Promise<ReadonlyMap<string, number>>>()

  const begin = (names: readonly string[], user: TopicUser): void => {
    const creation = createAll(ports, names, user).finally(() => {
      for (const name of names) inFlight.delete(name)
    })
    for (const name of names) inFlight.set(name, creation)
  }

  return {
    async create(names, user) {
      const failures = new Map<string, number>()
      const valid = names.filter((name) => {
        if (topicNameProblem(name) === undefined) return true
        failures.set(name, ErrorCode.INVALID_TOPIC_EXCEPTION)
        return false
      })
      const fresh = valid.filter((name) => !inFlight.has(name)).slice(0, CREATIONS_MAX - inFlight.size)
      if (fresh.length > 0) begin(fresh, user)
      const awaited = new Set(valid.map((name) => inFlight.get(name)))
      for (const creation of awaited) {
        for (const [name, code] of (await creation) ?? []) failures.set(name, code)
      }
      return failures
    }
  }
}

async function createAll(
  ports: TopicCreationPorts,
  names: readonly string[],
  user: TopicUser
): Promise<ReadonlyMap<string, number>> {
  const topics = names.map((name) => topicSpec(name, ports.settings))
  const failures = await createTopicsFor(ports, user, { topics, details: 'on first use', isAutomatic: true })
  return new Map(Array.from(failures, ([name, { errorCode }]) => [name, codeForClients(errorCode)]))
}

interface NewTopics {
  readonly topics: readonly CreatableTopicInput[]
  readonly details: string
  /** Whether the client has only used the names, so that the cluster's defaults apply. */
  readonly isAutomatic?: boolean
}

/**
 * Creates topics on a client's behalf, and waits a few seconds for their leaders. Returns the topics that could not be
 * created, and never rejects. `details` is the text for the audit log.
 */
export async function createTopicsFor(
  ports: TopicCreationPorts,
  user: TopicUser,
  { topics: wanted, details, isAutomatic }: NewTopics
): Promise<ReadonlyMap<string, Failure>> {
  const timeoutMs = ports.settings['request.timeout.ms']
  const names = wanted.map(({ name }) => name)
  const report = (name: string, errorCode: number): void => {
    const change = { operation: CreateTopicsApi.name, resource: `topic ${name}`, details }
    ports.audit?.changed({ ...actor(user.connection), ...change }, errorCode)
  }
  try {
    // The broker's own topics, such as the audit log, always belong to this cluster.
    const isClaimable = ports.audit !== undefined && hasForwardingLink(ports)
    const creation = { topics: wanted, timeoutMs: LEADER_WAIT_MS, isAutomatic }
    const linked = isClaimable ? await createLinkedTopics(ports, creation) : undefined
    const failures = new Map<string, Failure>()
    for (const { name, errorCode, errorMessage } of linked?.values() ?? []) {
      if (isAutomatic !== true) report(name, errorCode)
      if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
        failures.set(name, { errorCode, errorMessage: errorMessage ?? errorInfo(errorCode).message })
    }
    const topics = wanted.filter(({ name }) => linked?.has(name) !== true)
    if (topics.length === 0) return failures
    const options = { timeoutMs, from: forwardedFrom(user) }
    const response = await ports.controller.forward(
      CreateTopicsApi,
      CREATE_TOPICS_VERSION,
      { topics, timeoutMs },
      options
    )
    for (const { name, errorCode, errorMessage } of response.topics) {
      if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue
      report(name, errorCode)
      if (errorCode !== ErrorCode.NONE)
        failures.set(name, { errorCode, errorMessage: errorMessage ?? errorInfo(errorCode).message })
    }
    const created = names.filter((name) => !failures.has(name))
    await awaitImage(ports, (image) => created.every((name) => topicServes(image, name)), LEADER_WAIT_MS)
    return failures
  } catch (error) {
    for (const name of names) report(name, error instanceof ProtocolError ? error.code : ErrorCode.REQUEST_TIMED_OUT)
    // Use this error code because clients retry on it.
    const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const errorMessage = 'No active controller handled the request. Check the cluster with gregor doctor'
    return new Map(names.map((name) => [name, { errorCode, errorMessage }]))
  }
}

/** Clients do not expect a quota error in a Metadata response, but they do retry if the topic is unknown. */
const codeForClients = (errorCode: number): number =>
  errorCode === ErrorCode.THROTTLING_QUOTA_EXCEEDED ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode

function topicSpec(name: string, settings: BrokerConfigValues): CreatableTopicInput {
  if (name === internalTopics.consumerOffsets) return consumerOffsetsSpec(settings)
  if (name === internalTopics.transactionState) return transactionStateSpec(settings)
  if (name === internalTopics.shareGroupState) return shareGroupStateSpec(settings)
  return {
    name,
    numPartitions: settings['num.partitions'],
    replicationFactor: settings['default.replication.factor'],
    assignments: [],
    configs: []
  }
}

function consumerOffsetsSpec(settings: BrokerConfigValues): CreatableTopicInput {
  return {
    name: internalTopics.consumerOffsets,
    numPartitions: settings['offsets.topic.num.partitions'],
    replicationFactor: settings['offsets.topic.replication.factor'],
    assignments: [],
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'segment.bytes', value: String(settings['offsets.topic.segment.bytes']) },
      { name: 'compression.type', value: 'producer' }
    ]
  }
}

function transactionStateSpec(settings: BrokerConfigValues): CreatableTopicInput {
  return {
    name: internalTopics.transactionState,
    numPartitions: settings['transaction.state.log.num.partitions'],
    replicationFactor: settings['transaction.state.log.replication.factor'],
    assignments: [],
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'segment.bytes', value: String(settings['transaction.state.log.segment.bytes']) },
      { name: 'min.insync.replicas', value: String(settings['transaction.state.log.min.isr']) },
      { name: 'compression.type', value: 'uncompressed' },
      { name: 'unclean.leader.election.enable', value: 'false' }
    ]
  }
}
