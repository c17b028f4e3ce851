import { TransactionVersion } from '@gregor/coordinator'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  AddPartitionsToTxnApi,
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnResponseInput,
  type AddPartitionsToTxnTopic,
  type AddPartitionsToTxnTopicResult,
  type AddPartitionsToTxnTransaction
} from '@gregor/protocol/messages/add-partitions-to-txn'
import { serve } from '../requests/api-registry.ts'
import { findPartition } from '../metadata/topic-reference.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import { fencedCode } from '../transactions/error-codes.ts'

type Ports = PortsOf<'metadata' | 'transactions'>

/** From this version on, the request is sent by brokers and can contain several transactions. */
export const BATCHED_VERSION = 4
/** Starting with this version, partition leaders send the request on behalf of producers (KIP-890, part 2). */
const IMPLICIT_VERSION = 5
const FENCED_VERSION = 2

type CodeOf = (topic: string, partition: number) => number

/**
 * AddPartitionsToTxn: v0-5
 *
 * Behavior:
 * - The response is sent once the partitions are in the coordinator's log. Either all are added or none are. If one
 *   does not exist, the others get OPERATION_NOT_ATTEMPTED.
 * - Adding the first partitions starts the transaction. If the previous transaction is still completing after a short
 *   wait, the response is CONCURRENT_TRANSACTIONS.
 *
 * Version notes:
 * - v2: PRODUCER_FENCED
 * - v4: the inter-broker format; several transactions per request; verifyOnly, which checks partitions without adding
 *   them (KIP-890)
 * - v5: partitions that leaders add on behalf of producers
 */
export const addPartitionsToTxnHandler = serve(AddPartitionsToTxnApi, (ports: Ports) => ({
  handle: (request, { apiVersion }) =>
    apiVersion >= BATCHED_VERSION ? addAll(ports, request, apiVersion) : addOne(ports, request, apiVersion),
  failed: ({ errorCode }, { v3AndBelowTopics }, { apiVersion }) => {
    if (apiVersion >= BATCHED_VERSION) return { errorCode }
    return { errorCode: ErrorCode.NONE, resultsByTopicV3AndBelow: results(v3AndBelowTopics, () => errorCode) }
  },
  errorCodes: function* ({ errorCode, resultsByTransaction = [], resultsByTopicV3AndBelow = [] }) {
    yield errorCode
    const topics = [...resultsByTransaction.flatMap(({ topicResults }) => topicResults), ...resultsByTopicV3AndBelow]
    for (const { resultsByPartition } of topics) {
      for (const { partitionErrorCode } of resultsByPartition) yield partitionErrorCode
    }
  }
}))

async function addOne(
  ports: Ports,
  request: AddPartitionsToTxnRequest,
  version: number
): Promise<AddPartitionsToTxnResponseInput> {
  const { v3AndBelowTopics: topics } = request
  const claim = {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch
  }
  const codeOf = await add(ports, { ...claim, topics }, { clientVersion: TransactionVersion.v0, mayWait: true })
  const reported: CodeOf = (topic, partition) => fencedCode(codeOf(topic, partition), version >= FENCED_VERSION)
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, resultsByTopicV3AndBelow: results(topics, reported) }
}

async function addAll(
  ports: Ports,
  { transactions }: AddPartitionsToTxnRequest,
  version: number
): Promise<AddPartitionsToTxnResponseInput> {
  const clientVersion = version >= IMPLICIT_VERSION ? TransactionVersion.v2 : TransactionVersion.v0
  // A producer that waited for its previous transaction would delay the other producers in the request.
  const mayWait = transactions.length === 1
  const resultsByTransaction = await Promise.all(
    transactions.map(async (transaction) => {
      const { transactionalId, topics, verifyOnly } = transaction
      const codeOf = verifyOnly
        ? await ports.transactions.verifyPartitions(transaction)
        : await add(ports, transaction, { clientVersion, mayWait })
      return { transactionalId, topicResults: results(topics, codeOf) }
    })
  )
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, resultsByTransaction }
}

async function add(
  { metadata, transactions }: Ports,
  transaction: Omit<AddPartitionsToTxnTransaction, 'verifyOnly'>,
  { clientVersion, mayWait }: { readonly clientVersion: TransactionVersion; readonly mayWait: boolean }
): Promise<CodeOf> {
  const { transactionalId, producerId, producerEpoch, topics } = transaction
  const { image } = metadata
  const exists: CodeOf = (topic, partition) =>
    isPartition(image, topic, partition) ? ErrorCode.OPERATION_NOT_ATTEMPTED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const missing = topics.some(({ name, partitions }) => partitions.some((index) => !isPartition(image, name, index)))
  if (missing) return exists
  const errorCode = await transactions.addPartitions(
    {
      transactionalId,
      producerId,
      producerEpoch,
      topics: topics.map(({ name, partitions }) => ({ topic: name, partitions })),
      clientVersion
    },
    { mayWait }
  )
  return () => errorCode
}

export function isPartition(image: MetadataImage, name: string, index: number): boolean {
  const topic = image.topicByName(name)
  return topic !== undefined && findPartition(topic, index) !== undefined
}

export function results(topics: readonly AddPartitionsToTxnTopic[], codeOf: CodeOf): AddPartitionsToTxnTopicResult[] {
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: codeOf(name, partitionIndex)
    }))
  }))
}
