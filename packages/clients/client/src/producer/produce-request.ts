import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { type PartitionProduceResponse, ProduceApi } from '@gregor/protocol/messages/produce'
import { responseText } from '../checked.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaError } from '../errors.ts'
import { partitionText, type TopicPartition } from '../partitions.ts'

/** The last version that identifies topics by name. */
const versions = { max: 12 }
/** How long a leader may wait for the in-sync replicas. */
const REPLICATION_TIMEOUT_MS = 10_000

const contentErrors: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP
])

/** Each field is -1 if the leader did not report it. */
export type Acknowledgement = Pick<PartitionProduceResponse, 'baseOffset' | 'logAppendTimeMs'>

interface Rejection {
  readonly topic: string
  readonly code: number
  readonly recordErrors?: PartitionProduceResponse['recordErrors']
}

/** The leader rejected records because of their size or content. The partition may still accept other records. */
export class RecordRejectedError extends KafkaError {
  readonly topic: string
  /** The invalid records of the batch, if the leader identified them (KIP-467). */
  readonly recordErrors: PartitionProduceResponse['recordErrors']

  constructor(message: string, { topic, code, recordErrors = [] }: Rejection) {
    super(message, { code, retriable: false })
    this.topic = topic
    this.recordErrors = recordErrors
  }
}

export async function produceBatch(
  cluster: Cluster,
  { topic, partition, records }: TopicPartition & { readonly records: Buffer },
  { acks, transactionalId }: { readonly acks: number; readonly transactionalId: string | null }
): Promise<Acknowledgement> {
  const topicData = [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: partition, records }] }]
  const message = { transactionalId, acks, timeoutMs: REPLICATION_TIMEOUT_MS, topicData }
  return cluster.withLeader({ topic, partition }, async (leader) => {
    if (acks === 0) {
      await leader.send(ProduceApi, message, versions)
      return { baseOffset: -1, logAppendTimeMs: -1 }
    }
    const { responses } = await leader.request(ProduceApi, message, { ...versions, extraMs: REPLICATION_TIMEOUT_MS })
    return acknowledgementOf({ topic, partition }, responses[0]?.partitionResponses[0])
  })
}

function acknowledgementOf(place: TopicPartition, response: PartitionProduceResponse | undefined): Acknowledgement {
  if (response === undefined) throw new KafkaError('the response has no result for the partition')
  const { errorCode: code, errorMessage, recordErrors } = response
  if (code === ErrorCode.NONE || code === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return response
  const reason = responseText(code, errorMessage)
  if (errorInfo(code).retriable && code !== ErrorCode.CORRUPT_MESSAGE) throw new KafkaError(reason, { code })
  const message = `the leader of ${partitionText(place)} rejected the records: ${reason}`
  if (contentErrors.has(code) || recordErrors.length > 0)
    throw new RecordRejectedError(message, { topic: place.topic, code, recordErrors })
  throw new KafkaError(message, { code, retriable: false })
}
