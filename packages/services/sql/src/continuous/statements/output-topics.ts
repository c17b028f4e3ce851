import type { Session } from '@gregor/admin'
import { createTopic } from '@gregor/admin/topics'
import { logPlace, offsetsAt, retry, selectPartitions, unlessCode } from '@gregor/client'
import { ErrorCode, type KafkaRecord } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import { replay } from '@gregor/runtime/replay'
import { SqlError } from '../../sql-error.ts'
import { ask } from '../../tables/calls.ts'
import { askBroker } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'
import { kindText, type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { CAUSE_HEADER } from '../run/rejected.ts'
import { inheritedSettings, type Origins, weaknessesOf } from './inherited.ts'
import type { CreateStatement } from './parse.ts'

/** Space for the headers that are added to a rejected record. */
const REJECTION_BYTES = 4096

export interface OutputTopic {
  readonly topicId: string
  readonly partitions: number
}

/**
 * Returns the output topic if it exists, with the number of partitions that the query is to use. Throws if the output
 * topic or the rejected-records topic is already used for something else.
 */
export async function checkExistingTopics(
  context: ChildContext,
  { name, kind, options, namePosition, optionPositions }: CreateStatement,
  previous: QueryConfig | undefined
): Promise<OutputTopic | undefined> {
  const refuse = (topic: string, problem: string): SqlError =>
    new SqlError(
      'invalid',
      `Topic ${topic} already exists and ${problem}. Choose another name, or delete it with \`gregor topics delete ${topic}\`.`,
      namePosition
    )
  const rejectedTopic = rejectedTopicOf(name)
  if (previous === undefined && (await topicOf(context, rejectedTopic)) !== undefined) {
    const record = await firstRecord(context, rejectedTopic)
    if (record?.headers.some(({ key }) => key === CAUSE_HEADER) === false)
      throw refuse(rejectedTopic, 'has other data, so it cannot store rejected records')
    if ((await ask(context, 'sql.topic', { topic: rejectedTopic })).isCompacted)
      throw refuse(rejectedTopic, 'is compacted')
  }
  const existing = await topicOf(context, name)
  if (existing === undefined) return undefined
  const isOwn = existing.topicId === previous?.output.topicId
  if (!isOwn && (await firstRecord(context, name)) !== undefined)
    throw refuse(name, 'has records, which would be mixed in with the results')
  if (!isOwn && (await ask(context, 'sql.topic', { topic: name })).isCompacted !== (kind === 'view'))
    throw refuse(name, `is ${kind === 'view' ? 'not ' : ''}compacted, so it cannot be used for a ${kindText(kind)}`)
  // A view that used partitions which were added later would leave old rows behind in the first ones.
  const used = isOwn && kind === 'view' ? previous.output.partitions : existing.partitions
  const { partitions = used } = options
  if (partitions === existing.partitions || (isOwn && partitions === previous.output.partitions))
    return { ...existing, partitions }
  const message = `Topic ${name} already exists, and its partition count is ${existing.partitions}. Use that number, or remove the option.`
  throw new SqlError('invalid', message, optionPositions.partitions)
}

/** Creates whichever of the two topics is missing. Returns the output topic. */
export async function createTopics(
  context: ChildContext,
  { name, kind, options }: CreateStatement,
  plan: Plan
): Promise<OutputTopic> {
  const sizes = await Promise.all(
    plan.inputs.map(({ table: { topic } }) => askBroker(context, 'sql.messageBytesMax', { topic }))
  )
  const inputBytesMax = Math.max(...sizes)
  const partitions = options.partitions ?? (await defaultPartitions(context, kind, plan))
  const origins = await originsOf(context, plan)
  const create = async (topic: string, count: number, own: Record<string, string>): Promise<OutputTopic> => {
    const existing = await topicOf(context, topic)
    if (existing !== undefined) return existing
    const isCompacted = own['cleanup.policy'] === 'compact'
    const { replicas, configs } = inheritedSettings(origins, { isCompacted, partitions: count })
    const settings = { topic, partitions: count, replicationFactor: replicas, config: { ...configs, ...own } }
    const created = createTopic.run(context as ChildContext & Session, settings)
    await unlessCode(ErrorCode.TOPIC_ALREADY_EXISTS, created)
    const { topicId, partitions } = await retry(context, () => context.cluster.topic(topic))
    return { topicId, partitions: partitions.length }
  }
  const [output] = await Promise.all([
    create(name, partitions, {
      'cleanup.policy': kind === 'view' ? 'compact' : 'delete',
      'max.message.bytes': String(inputBytesMax)
    }),
    create(rejectedTopicOf(name), 1, {
      'cleanup.policy': 'delete',
      'max.message.bytes': String(Math.min(inputBytesMax + REJECTION_BYTES, 2 ** 31 - 1))
    })
  ])
  await askBroker(context, 'sql.guardRejected', { name, topics: plan.inputs.map(({ table }) => table.topic) })
  return output
}

/** Returns a warning for each of the two topics that exists already, and is less safe than the inputs. */
export async function weakerTopics(context: ChildContext, name: string, plan: Pick<Plan, 'inputs'>): Promise<string[]> {
  const { inputs } = await originsOf(context, plan)
  const names = [name, rejectedTopicOf(name)]
  const { topics } = await askBroker(context, 'sql.safety', { topics: names })
  return topics.flatMap((topic, index) => {
    const weaknesses = topic.partitions === 0 ? [] : weaknessesOf(topic, inputs)
    if (weaknesses.length === 0) return []
    return `Topic ${names[index]} exists already, and can lose records that the input still has: it has ${weaknesses.join(', ')}. A topic that the query creates gets the settings of its input.`
  })
}

async function originsOf(context: ChildContext, { inputs }: Pick<Plan, 'inputs'>): Promise<Origins> {
  const { topics, defaults } = await askBroker(context, 'sql.safety', {
    topics: inputs.map(({ table }) => table.topic)
  })
  const hasStream = inputs.some(({ role }) => role === 'stream')
  return {
    defaults,
    inputs: topics.map((topic, index) => ({ ...topic, isSource: !hasStream || inputs[index]!.role === 'stream' }))
  }
}

/** A stream without windows gets as many partitions as its input, so that each record keeps its partition number. */
async function defaultPartitions(
  context: ChildContext,
  kind: CreateStatement['kind'],
  { inputs }: Plan
): Promise<number> {
  const [stream, ...others] = inputs.filter(({ role }) => role === 'stream')
  if (kind === 'view' || stream === undefined || others.length > 0 || stream.eventTime !== undefined) return 1
  return (await topicOf(context, stream.table.topic))?.partitions ?? 1
}

async function topicOf({ cluster }: ChildContext, name: string): Promise<OutputTopic | undefined> {
  const topic = await unlessCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, cluster.topic(name))
  return topic && { topicId: topic.topicId, partitions: topic.partitions.length }
}

async function firstRecord(context: ChildContext, topic: string): Promise<KafkaRecord | undefined> {
  const places = selectPartitions(topic, await context.cluster.topic(topic))
  const starts = await retry(context, () => offsetsAt(context.cluster, places, logPlace.earliest))
  for (const { offset: from, ...place } of starts)
    for await (const { records } of replay(context, place, { from })) for (const record of records) return record
  return undefined
}
