import { err, ok, randomUuid, TopicId, uuidAt, ZERO_TOPIC_ID, type Result } from '@gregor/base'
import {
  allTopicKeys,
  checkTopicConfigs,
  ConfigResourceType,
  oncePerOverrides,
  resolveTopicEntry,
  type CheckedConfigs
} from '@gregor/config'
import {
  collisionKey,
  type ConfigRecord,
  isInternalTopic,
  type MetadataRecord,
  type TopicImage,
  topicNameProblem
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  CreatableTopic,
  CreatableTopicConfigsInput,
  CreatableTopicResultInput,
  CreateTopicsRequest,
  CreateTopicsResponseInput
} from '@gregor/protocol/messages/create-topics'
import { handPlacedRecord } from '../balance/hand-placed.ts'
import { jobsOfTopic } from '../job-topics.ts'
import { type Operation, refusal, type Refusal, reject, REQUEST_RECORDS_MAX } from '../outcome.ts'
import { sitesOfTopic } from '../sites/site-configs.ts'
import { inSlices } from '../slices.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import { tierOfTopic } from '../tier/tier-configs.ts'
import { defaultSources, rulesOfConfigs, type TopicRules } from '../topic-rules.ts'
import { effectWarning } from './config-resources.ts'
import { newPartition } from './new-partition.ts'
import { assignReplicas, manualReplicas, type Replicas } from './replica-assignment.ts'

/**
 * CreateTopics (19): creates each topic atomically and independently. A request that is retried after a controller
 * change keeps the same `requestId`. The `requestId` is undefined if the forwarding broker does not send one. If a
 * topic's id shows that an earlier attempt created the topic, the response reports success for that topic.
 */
export function createTopics(request: CreateTopicsRequest, requestId?: string): Operation<CreateTopicsResponseInput> {
  const twice = repeated(request.topics.map((topic) => topic.name))
  const reportedTwice = new Set<string>()
  const taken = new Map<string, string>()
  const topics: CreatableTopicResultInput[] = []
  return inSlices({
    items: request.topics,
    begin: (state, context) => {
      const configsInForce = effectiveConfigs(state)
      const sources = defaultSources(state.image, state.config)
      const rulesOf = oncePerOverrides((overrides) => rulesOfConfigs(overrides, sources))
      return (topic, recordsLeft) => {
        if (reportedTwice.has(topic.name)) return []
        if (twice.has(topic.name)) reportedTwice.add(topic.name)
        const ownId = requestId === undefined ? undefined : TopicId(uuidAt(topics.length, requestId))
        const outcome = twice.has(topic.name)
          ? reject(ErrorCode.INVALID_REQUEST, `Topic ${topic.name} appears twice in the request`)
          : createTopic(state, topic, { ...context, recordsLeft, taken, ownId, configsInForce, rulesOf })
        if (!taken.has(collisionKey(topic.name))) taken.set(collisionKey(topic.name), topic.name)
        topics.push(outcome.ok ? outcome.value.result : failure(topic, outcome.error))
        return outcome.ok && !request.validateOnly ? outcome.value.records : []
      }
    },
    response: () => ({ topics })
  })
}

interface TopicContext extends OperationContext {
  readonly recordsLeft: number
  /** The topic names in this request, by collision key. They can collide with each other or with existing topics. */
  readonly taken: ReadonlyMap<string, string>
  /** The id that this request assigns to the topic, or undefined for a random id. */
  readonly ownId: TopicId | undefined
  readonly configsInForce: ConfigsInForce
  readonly rulesOf: (overrides: ReadonlyMap<string, string>) => TopicRules
}

interface NewTopic {
  readonly records: readonly MetadataRecord[]
  readonly result: CreatableTopicResultInput
}

function createTopic(state: ControllerState, topic: CreatableTopic, context: TopicContext): Result<NewTopic, Refusal> {
  const { name } = topic
  const existing = state.image.topicByName(name)
  if (existing !== undefined && existing.id === context.ownId) return ok(createdBefore(state, existing, context))
  const problem = nameProblem(state, name, context.taken)
  if (problem !== undefined) return err(problem)
  const configs = topicConfigs(topic)
  if (!configs.ok) return configs
  const { values, withoutEffect } = configs.value
  const tier = tierOfTopic(state, name, values)
  if (!tier.ok) return tier
  const jobs = jobsOfTopic(state, name, values)
  if (!jobs.ok) return jobs
  const isManual = topic.assignments.length > 0
  const rules = context.rulesOf(values)
  const assignment = isManual ? manual(state, topic, rules) : automatic(state, topic, context, rules)
  if (!assignment.ok) return assignment
  const sites = sitesOfTopic(state, { name, partitions: assignment.value }, values)
  if (!sites.ok) return sites
  const topicId = unusedTopicId(state, context)
  const records = [
    ...tier.value,
    ...sites.value,
    // This comes last, because the records above may set gregor.version to a level below the one that jobs need.
    ...jobs.value,
    { type: 'topic' as const, topicId, name },
    ...assignment.value.map((replicas, partition) => newPartition(state, { topicId, partition, replicas }, rules)),
    ...configRecords(name, values),
    ...(isManual ? [handPlacedRecord(topicId, { first: 0, last: assignment.value.length - 1 }, context.wallMs)] : [])
  ]
  if (records.length > context.recordsLeft) return tooMany
  // Internal topics are exempt from the quota, since a client's first coordinator request creates them implicitly.
  const partitions = isInternalTopic(name) ? 0 : assignment.value.length
  const exceeded = context.allowance?.take({ partitions, nowMs: context.nowMs })
  if (exceeded !== undefined) return err(exceeded)
  const created = { name, topicId, assignment: assignment.value, configs: values }
  return ok({ records, result: success(context, { ...created, warning: effectWarning(withoutEffect) }) })
}

/** Returns the result for a topic that was created by an earlier attempt of this request. */
function createdBefore(state: ControllerState, { id, name, partitions }: TopicImage, context: TopicContext): NewTopic {
  const configs = state.image.configOverrides(ConfigResourceType.topic, name)
  const assignment = partitions.map(({ replicas }) => replicas)
  return { records: [], result: success(context, { name, topicId: id, assignment, configs, warning: undefined }) }
}

function unusedTopicId(state: ControllerState, { random, ownId }: TopicContext): TopicId {
  for (let topicId = ownId ?? TopicId(randomUuid(random)); ; topicId = TopicId(randomUuid(random))) {
    if (!state.image.topics.has(topicId)) return topicId
  }
}

export function nameProblem(
  state: ControllerState,
  name: string,
  taken: ReadonlyMap<string, string>
): Refusal | undefined {
  const problem = topicNameProblem(name)
  if (problem !== undefined) return refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, problem)
  if (state.image.topicByName(name) !== undefined) {
    return refusal(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`)
  }
  const colliding = state.image.collidingTopic(name) ?? taken.get(collisionKey(name))
  if (colliding === undefined) return undefined
  const message = `Topic '${name}' collides with existing topic '${colliding}': names must differ in more than '.' and '_'`
  return refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, message)
}

/** Validates the explicit configs. As in Kafka, the last value wins if a config is given twice. */
function topicConfigs(topic: CreatableTopic): Result<CheckedConfigs, Refusal> {
  const configs = new Map<string, string>()
  for (const { name, value } of topic.configs) {
    if (value !== null) configs.set(name, value)
    else if (allTopicKeys.get(name)?.unsupported === undefined) {
      return reject(ErrorCode.INVALID_CONFIG, `Topic config ${name} needs a value: omit it to use the default`)
    }
  }
  const checked = checkTopicConfigs(configs)
  return checked.ok ? checked : reject(ErrorCode[checked.error.code], checked.error.message)
}

export function configRecords(topic: string, configs: ReadonlyMap<string, string>): ConfigRecord[] {
  return [...configs].map(([key, value]) => ({
    type: 'config',
    resourceType: ConfigResourceType.topic,
    resourceName: topic,
    key,
    value
  }))
}

function automatic(
  state: ControllerState,
  topic: CreatableTopic,
  context: TopicContext,
  rules: TopicRules
): Result<readonly Replicas[], Refusal> {
  const { values } = state.config
  const partitionCount = topic.numPartitions === -1 ? values['num.partitions'] : topic.numPartitions
  const replicationFactor =
    topic.replicationFactor === -1 ? values['default.replication.factor'] : topic.replicationFactor
  if (partitionCount < 1) {
    const message = `The number of partitions must be at least 1, or -1 for the cluster default, but is ${partitionCount}`
    return reject(ErrorCode.INVALID_PARTITIONS, message)
  }
  if (replicationFactor < 1) {
    const message = `The replication factor must be at least 1, or -1 for the cluster default, but is ${replicationFactor}`
    return reject(ErrorCode.INVALID_REPLICATION_FACTOR, message)
  }
  if (partitionCount > context.recordsLeft) return tooMany
  return assignReplicas(state, context, { partitionCount, replicationFactor, rules })
}

function manual(
  state: ControllerState,
  topic: CreatableTopic,
  rules: TopicRules
): Result<readonly Replicas[], Refusal> {
  const { assignments, numPartitions, replicationFactor } = topic
  if (numPartitions !== -1 || replicationFactor !== -1) {
    const message = 'With a manual partition assignment, the partition count and the replication factor must both be -1'
    return reject(ErrorCode.INVALID_REQUEST, message)
  }
  const replicas: Replicas[] = []
  for (const { partitionIndex, brokerIds } of [...assignments].sort((a, b) => a.partitionIndex - b.partitionIndex)) {
    if (partitionIndex !== replicas.length) {
      const message = `The manual partition assignment must list each of the partitions 0 to ${assignments.length - 1} exactly once`
      return reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
    }
    const checked = manualReplicas(state, brokerIds, rules)
    if (!checked.ok) return checked
    if (checked.value.length !== (replicas[0] ?? checked.value).length) {
      const message = 'All partitions of the manual partition assignment must have the same number of replicas'
      return reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
    }
    replicas.push(checked.value)
  }
  return ok(replicas)
}

interface Created {
  readonly name: string
  readonly topicId: TopicId
  readonly assignment: readonly Replicas[]
  readonly configs: ReadonlyMap<string, string>
  readonly warning: string | undefined
}

function success(
  { configsInForce }: TopicContext,
  { name, topicId, assignment, configs, warning }: Created
): CreatableTopicResultInput {
  return {
    name,
    topicId,
    errorCode: ErrorCode.NONE,
    errorMessage: warning ?? null,
    numPartitions: assignment.length,
    replicationFactor: assignment[0]!.length,
    configs: configsInForce(configs)
  }
}

type ConfigsInForce = (overrides: ReadonlyMap<string, string>) => readonly CreatableTopicConfigsInput[]

/** Resolves the configs for a set of overrides. Equal overrides share one array, which is encoded only once. */
function effectiveConfigs(state: ControllerState): ConfigsInForce {
  const sources = defaultSources(state.image, state.config)
  return oncePerOverrides((overrides) =>
    Array.from(allTopicKeys.values(), (key) => {
      const { name, value, source } = resolveTopicEntry(key, overrides, sources)
      return { name, value: value ?? null, readOnly: false, configSource: source, isSensitive: false }
    })
  )
}

function failure({ name }: CreatableTopic, { code, message }: Refusal): CreatableTopicResultInput {
  return { name, topicId: ZERO_TOPIC_ID, errorCode: code, errorMessage: message, configs: [] }
}

const tooMany = reject(
  ErrorCode.POLICY_VIOLATION,
  `A request can create at most ${REQUEST_RECORDS_MAX} partitions and configs`
)

export function repeated(names: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>()
  return new Set(names.filter((name) => seen.has(name) || !seen.add(name)))
}
