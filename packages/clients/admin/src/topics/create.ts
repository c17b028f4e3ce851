import { count } from '@gregor/base/format'
import { checked, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { operation, type ResultOf } from '../operation.ts'
import * as s from '../schema.ts'

/** How long the broker may wait for the new partitions to get leaders. */
const CREATION_MS = 15_000

export const createTopic = operation({
  name: 'topics create',
  summary: 'Creates a topic and waits until its partitions have leaders.',
  route: 'POST /topics',
  permission: { topic: 'Create' },
  input: s.object({
    topic: s.name('The name of the new topic.'),
    partitions: s.optional(s.integer('The number of partitions. Default: num.partitions.', { min: 1, max: 1e6 })),
    replicationFactor: s.optional(
      s.integer('The number of replicas. Default: default.replication.factor.', { min: 1, max: 1000 })
    ),
    assignments: s.optional(
      s.array(
        s.object({ partition: s.id(), brokers: s.array(s.id()) }),
        'The replicas of each partition. Use this instead of a partition count and a replication factor.'
      )
    ),
    config: s.optional(s.record(s.nullable(s.string()), 'Topic configs, by name.')),
    dryRun: s.optional(s.boolean('Only check whether the topic could be created.'))
  }),
  result: s.object({
    topic: s.object({
      name: s.string(),
      id: s.nullable(s.string('Null in a dry run.')),
      partitions: s.integer(),
      replicationFactor: s.integer()
    }),
    created: s.boolean('False in a dry run.')
  }),
  async run({ cluster }, { topic: name, dryRun = false, ...input }) {
    const topic = {
      name,
      numPartitions: input.partitions ?? -1,
      replicationFactor: input.replicationFactor ?? -1,
      assignments: (input.assignments ?? []).map((one) => ({ partitionIndex: one.partition, brokerIds: one.brokers })),
      configs: Object.entries(input.config ?? {}).map(([key, value]) => ({ name: key, value }))
    }
    const request = { timeoutMs: CREATION_MS, validateOnly: dryRun, topics: [topic] }
    const { topics } = await cluster.request(CreateTopicsApi, request, { min: 5, extraMs: CREATION_MS })
    const created = topics[0]
    if (created === undefined) throw new KafkaError(`topic ${name}: the broker did not report a result`)
    if (created.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS)
      throw new KafkaError(`topic ${name} already exists; to change it, use \`gregor topics alter ${name}\``, {
        code: created.errorCode
      })
    checked(created.errorCode, `topic ${name} was not created`, created.errorMessage)
    const { topicId: id, numPartitions: partitions, replicationFactor } = created
    return { topic: { name, id: dryRun ? null : id, partitions, replicationFactor }, created: !dryRun }
  }
})

export function creationText({ topic, created }: ResultOf<typeof createTopic>): string {
  const size = `${count(topic.partitions, 'partition')}, ${count(topic.replicationFactor, 'replica')}`
  return `${created ? 'created' : 'could be created'}: ${topic.name}, ${size}`
}
