import { checked, InvalidInputError, KafkaError } from '@gregor/client'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { applyConfigs } from '../configs/alter.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'

const PARTITIONS_MS = 15_000

export const alterTopic = operation({
  name: 'topics alter',
  summary: 'Adds partitions to a topic, and sets or removes its configs.',
  route: 'PATCH /topics/{topic}',
  permission: { topic: 'Describe' },
  input: s.object({
    topic: s.name(),
    partitions: s.optional(
      s.integer('The new number of partitions. Requires Alter on the topic.', { min: 1, max: 1e6 })
    ),
    config: s.optional(s.record(s.string(), 'The configs to set, by name. Requires AlterConfigs on the topic.')),
    deleteConfig: s.optional(s.array(s.name(), 'The configs to remove. Requires AlterConfigs on the topic.'))
  }),
  result: s.object({
    topic: s.object({ name: s.string(), partitions: s.integer() }),
    partitionsBefore: s.integer(),
    set: s.record(s.string()),
    unset: s.array(s.string())
  }),
  async run(session, { topic: name, partitions, config: set = {}, deleteConfig: unset = [] }) {
    const changesConfigs = Object.keys(set).length + unset.length > 0
    if (partitions === undefined && !changesConfigs)
      throw new InvalidInputError('nothing to change: specify partitions, config or deleteConfig')
    const before = (await session.cluster.topic(name)).partitions.length
    const grows = partitions !== undefined && partitions !== before
    // The two changes are separate requests, so validate the second change before applying the first.
    if (changesConfigs && grows) await addPartitions(session, name, partitions, { validateOnly: true })
    if (changesConfigs) await applyConfigs(session, { kind: 'topic', name }, { set, unset })
    if (grows) {
      await addPartitions(session, name, partitions)
      const details = `from ${before} to ${partitions} partitions`
      session.audit?.({ operation: 'CreatePartitions', resource: `topic ${name}`, details })
    }
    return { topic: { name, partitions: partitions ?? before }, partitionsBefore: before, set, unset }
  }
})

async function addPartitions(
  { cluster }: Session,
  name: string,
  count: number,
  { validateOnly = false } = {}
): Promise<void> {
  const { results } = await cluster.request(
    CreatePartitionsApi,
    { topics: [{ name, count, assignments: null }], timeoutMs: PARTITIONS_MS, validateOnly },
    { extraMs: PARTITIONS_MS }
  )
  const result = results[0]
  if (result === undefined) throw new KafkaError(`topic ${name}: the broker did not report a result`)
  checked(result.errorCode, `the partitions of topic ${name} were not changed`, result.errorMessage)
}
