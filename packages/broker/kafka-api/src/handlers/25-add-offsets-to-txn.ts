import { TransactionVersion } from '@gregor/coordinator'
import { internalTopics } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AddOffsetsToTxnApi, type AddOffsetsToTxnRequest } from '@gregor/protocol/messages/add-offsets-to-txn'
import { coordinatorPartition } from '../groups/coordinator-partition.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { ensureInternalTopic } from '../metadata/topic-creator.ts'
import { fencedCode } from '../transactions/error-codes.ts'

type Ports = PortsOf<'metadata' | 'transactions' | 'topicCreator'>

const FENCED_VERSION = 2

/**
 * AddOffsetsToTxn: v0-4
 *
 * Behavior:
 * - Adds the group's partition of __consumer_offsets to the transaction. Creates that topic if it does not exist.
 *
 * Version notes:
 * - v2: PRODUCER_FENCED; v4: TRANSACTION_ABORTABLE (KIP-890)
 */
export const addOffsetsToTxnHandler = serve(AddOffsetsToTxnApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const errorCode = await addOffsets(ports, request, context)
    return { throttleTimeMs: 0, errorCode: fencedCode(errorCode, context.apiVersion >= FENCED_VERSION) }
  },
  failed: ({ errorCode }) => ({ errorCode })
}))

async function addOffsets(
  ports: Ports,
  { transactionalId, producerId, producerEpoch, groupId }: AddOffsetsToTxnRequest,
  context: RequestContext
): Promise<number> {
  const name = internalTopics.consumerOffsets
  await ensureInternalTopic(ports, name, context)
  const partition = coordinatorPartition(ports.metadata.image, { topic: name, key: groupId })
  if (partition === undefined) return ErrorCode.COORDINATOR_NOT_AVAILABLE
  return ports.transactions.addPartitions({
    transactionalId,
    producerId,
    producerEpoch,
    topics: [{ topic: name, partitions: [partition.index] }],
    clientVersion: TransactionVersion.v0
  })
}
