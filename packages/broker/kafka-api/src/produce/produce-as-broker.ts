import { asError } from '@gregor/base'
import type { TopicImage } from '@gregor/metadata'
import { errorInfo, ErrorCode } from '@gregor/protocol'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { BrokerPort } from '../ports.ts'
import type { Failure } from '../requests/handler.ts'

const TIMEOUT_MS = 10_000
const PRODUCE_VERSION = 13

/** Writes a batch on behalf of the broker itself, with acks=all. Resolves with undefined on success. Never rejects. */
export async function produceAsBroker(
  brokers: BrokerPort,
  { topic, partition, records }: { readonly topic: TopicImage; readonly partition: number; readonly records: Buffer }
): Promise<Failure | undefined> {
  const leader = topic.partitions[partition]?.leader ?? -1
  if (leader < 0)
    return { errorCode: ErrorCode.LEADER_NOT_AVAILABLE, errorMessage: `partition ${partition} has no leader` }
  const topicData = [{ topicId: topic.id, partitionData: [{ index: partition, records }] }]
  const request = { transactionalId: null, acks: -1, timeoutMs: TIMEOUT_MS, topicData }
  try {
    const { responses } = await brokers.ask(leader, ProduceApi, {
      version: PRODUCE_VERSION,
      request,
      deadlineMs: TIMEOUT_MS
    })
    const { errorCode, errorMessage } = responses[0]!.partitionResponses[0]!
    return errorCode === ErrorCode.NONE
      ? undefined
      : { errorCode, errorMessage: errorMessage ?? errorInfo(errorCode).message }
  } catch (error) {
    return { errorCode: ErrorCode.NETWORK_EXCEPTION, errorMessage: asError(error).message }
  }
}
