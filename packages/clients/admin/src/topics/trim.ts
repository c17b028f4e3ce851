import {
  byLeader,
  type Cluster,
  InvalidInputError,
  KafkaError,
  leadersOf,
  partitionText,
  responseText,
  selectPartitions,
  type TopicPartition
} from '@gregor/client'
import { MIRROR_CONFIG } from '@gregor/metadata/links'
import { ErrorCode } from '@gregor/protocol'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { configsOfOne } from '../configs/resources.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { mirrorIn } from './mirror.ts'

/** In a DeleteRecords request, this offset means the high watermark. */
const HIGH_WATERMARK = -1
/** How long the leader waits for the replicas. */
const DELETION_MS = 15_000
const unconfirmed =
  'the records may be hidden already, but they can come back until all replicas and the bucket of a tiered topic have confirmed the deletion. Run `gregor doctor`, and then trim again'

/** Trims as many partitions as possible, and fails if any of them could not be trimmed. */
export const trimTopic = operation({
  name: 'topics trim',
  summary: 'Deletes the records before an offset, or all records of a topic.',
  route: 'POST /topics/{topic}/trim',
  permission: { topic: 'Delete' },
  input: s.object({
    topic: s.name(),
    before: s.union(
      [s.integer(undefined, { min: 0 }), s.oneOf(['latest'])],
      'The first offset to keep. "latest" deletes all current records.'
    ),
    partition: s.optional(
      s.id('Trim only this partition. Required if you specify an offset and the topic has several partitions.')
    )
  }),
  result: s.object({
    topic: s.string(),
    partitions: s.array(s.object({ partition: s.integer(), start: s.nullable(s.integer('The new log start offset.')) }))
  }),
  async run({ cluster }, { topic, before, partition: only }) {
    const partitions = selectPartitions(topic, await cluster.topic(topic), only)
    if (before !== 'latest' && partitions.length > 1)
      throw new InvalidInputError('offsets differ between partitions: choose one partition, or trim before "latest"')
    const offset = before === 'latest' ? HIGH_WATERMARK : before
    const leaders = await leadersOf(cluster, partitions)
    const starts = new Map<number, number>()
    const failures = partitions
      .filter((partition) => !leaders.has(partitionText(partition)))
      .map((partition) => new KafkaError(`${partitionText(partition)} has no leader`))

    const trim = async (leader: number, led: readonly TopicPartition[]): Promise<void> => {
      const connection = await cluster.broker(leader)
      const requested = led.map(({ partition }) => ({ partitionIndex: partition, offset }))
      const { topics } = await connection.request(
        DeleteRecordsApi,
        { topics: [{ name: topic, partitions: requested }], timeoutMs: DELETION_MS },
        { extraMs: DELETION_MS }
      )
      for (const { partitionIndex, lowWatermark, errorCode: code } of topics.flatMap((each) => each.partitions)) {
        if (code === ErrorCode.NONE) starts.set(partitionIndex, lowWatermark)
        else
          failures.push(new KafkaError(`${topic}-${partitionIndex} was not trimmed: ${responseText(code)}`, { code }))
      }
    }
    await Promise.all(Array.from(byLeader(partitions, leaders), ([leader, led]) => trim(leader, led)))
    if (failures.some(({ code }) => code === ErrorCode.POLICY_VIOLATION)) await explainMirror(cluster, topic)
    if (failures.length > 0) {
      const isUnconfirmed = failures.some(
        ({ code }) => code === ErrorCode.KAFKA_STORAGE_ERROR || code === ErrorCode.REQUEST_TIMED_OUT
      )
      const messages = [...failures.map(({ message }) => message), ...(isUnconfirmed ? [unconfirmed] : [])]
      throw new KafkaError(messages.join('; '), { code: failures[0]!.code })
    }
    return {
      topic,
      partitions: partitions.map(({ partition }) => ({ partition, start: starts.get(partition) ?? null }))
    }
  }
})

/**
 * If the topic is a mirror, throws an error that names the link. A DeleteRecords response has no error message of its
 * own.
 */
async function explainMirror(cluster: Cluster, topic: string): Promise<void> {
  const code = ErrorCode.POLICY_VIOLATION
  const refusal = (reason: string) => new KafkaError(`${topic} was not trimmed: ${reason} (POLICY_VIOLATION)`, { code })
  // The permission to delete records does not include DescribeConfigs.
  const configs = await configsOfOne(cluster, { kind: 'topic', name: topic }, [MIRROR_CONFIG]).catch(() => {
    throw refusal('it is a read-only mirror, or its cleanup.policy does not include delete')
  })
  const mirror = mirrorIn(configs)
  if (mirror !== undefined)
    throw refusal(
      `it is a read-only mirror of link ${mirror.link}. Delete the records in the source cluster, or make the topic writable with \`gregor link promote ${mirror.link} ${topic}\``
    )
}
