import {
  answerText,
  byLeader,
  InvalidInputError,
  KafkaError,
  leadersOf,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'

export interface TrimTopicOptions {
  /** The first offset to keep. */
  readonly before: number | 'latest'
  /** Default: all. */
  readonly partition?: number
}

/** Stands for the high watermark (DeleteRecords). */
const HIGH_WATERMARK = -1
/** How long the replicas may take. */
const DELETION_MS = 15_000

/** `gregor topics trim TOPIC`. Trims as many partitions as possible, and fails when one could not be trimmed. */
export async function trimTopic({ cluster }: Session, topic: string, options: TrimTopicOptions): Promise<Report> {
  const { partitions: all } = await cluster.topic(topic)
  const partitions = all
    .map(({ partitionIndex }) => ({ topic, partition: partitionIndex }))
    .filter(({ partition }) => options.partition === undefined || partition === options.partition)
    .toSorted((a, b) => a.partition - b.partition)
  if (partitions.length === 0)
    throw new KafkaError(`topic ${topic} has no partition ${options.partition}; it has ${all.length}, from 0`)
  if (options.before !== 'latest' && partitions.length > 1)
    throw new InvalidInputError('offsets differ between partitions: name one with --partition, or use --before latest')
  const offset = options.before === 'latest' ? HIGH_WATERMARK : options.before
  const leaders = await leadersOf(cluster, partitions)
  const starts = new Map<number, number>()
  const failures = partitions
    .filter((partition) => !leaders.has(partitionText(partition)))
    .map((partition) => `${partitionText(partition)} has no leader`)

  const trim = async (leader: number, led: readonly TopicPartition[]): Promise<void> => {
    const connection = await cluster.broker(leader)
    const asked = led.map(({ partition }) => ({ partitionIndex: partition, offset }))
    const { topics } = await connection.request(
      DeleteRecordsApi,
      { topics: [{ name: topic, partitions: asked }], timeoutMs: DELETION_MS },
      { extraMs: DELETION_MS }
    )
    for (const { partitionIndex, lowWatermark, errorCode } of topics.flatMap(({ partitions: answered }) => answered)) {
      if (errorCode === ErrorCode.NONE) starts.set(partitionIndex, lowWatermark)
      else failures.push(`${topic}-${partitionIndex} was not trimmed: ${answerText(errorCode)}`)
    }
  }
  await Promise.all(Array.from(byLeader(partitions, leaders), ([leader, led]) => trim(leader, led)))
  if (failures.length > 0) throw new KafkaError(failures.join('; '))
  const trimmed = partitions.map(({ partition }) => ({ partition, start: starts.get(partition) ?? null }))
  return {
    json: { topic, partitions: trimmed },
    text: table(
      ['partition', 'begins at'],
      trimmed.map(({ partition, start }) => [partition, start ?? ''])
    )
  }
}
