import { PartitionIndex, ProducerEpoch, ProducerId } from '@gregor/base'
import { internalTopics } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  TxnOffsetCommitApi,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponseInput
} from '@gregor/protocol/messages/txn-offset-commit'
import { respondToAll, resolveCommittedTopics } from '../groups/committed-topics.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import { abortableCode } from '../transactions/error-codes.ts'
import { type Verdict, verifyTargets } from '../transactions/verification.ts'

type Ports = PortsOf<'metadata' | 'groups' | 'verification' | 'settings'>

/** The first version with TRANSACTION_ABORTABLE (KIP-890). */
const ABORTABLE_VERSION = 4
/** From this version on, the coordinator adds the group's partition to the transaction (KIP-890). */
const ADDS_VERSION = 5
export const TOPIC_IDS_VERSION = 6

/**
 * TxnOffsetCommit: v0-6
 *
 * Behavior:
 * - The response is sent once the offsets are stored. They take effect when the transaction commits. Only then does
 *   OffsetFetch return them.
 * - Once per transaction, the broker first verifies with the transaction coordinator that the transaction includes the
 *   group's partition.
 * - Errors for topics that do not exist come from this broker, not from the coordinator.
 *
 * Version notes:
 * - v2: leader epochs; v3: the producer commits on behalf of a member, which must be current (KIP-447)
 * - v4: TRANSACTION_ABORTABLE; v5: no AddOffsetsToTxn needed (KIP-890); v6: topic ids and more group errors (KIP-1319)
 */
export const txnOffsetCommitHandler = serve(TxnOffsetCommitApi, (ports: Ports) => ({
  handle: (request, { apiVersion }) => commit(ports, request, apiVersion),
  failed: ({ errorCode }, { topics }) => ({ topics: topics.map((topic) => respondToAll(topic, errorCode)) }),
  errorCodes: ({ topics }) => topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
}))

async function commit(
  ports: Ports,
  request: TxnOffsetCommitRequest,
  version: number
): Promise<TxnOffsetCommitResponseInput> {
  const byId = version >= TOPIC_IDS_VERSION
  const topics = resolveCommittedTopics(request.topics, { image: ports.metadata.image, byId })
  const { errorCode, guard } = await verify(ports, request, version)
  const committed =
    errorCode === ErrorCode.NONE && topics.known.length > 0
      ? (await ports.groups.commitTransactionalOffsets({ ...request, topics: topics.known }, version, guard)).topics
      : topics.known.map((topic) => respondToAll(topic, errorCode))
  return { throttleTimeMs: 0, topics: topics.answer(committed) }
}

/**
 * Verifies that the transaction includes the group's partition. If this broker does not lead that partition, the group
 * coordinator rejects the commit.
 */
async function verify(
  { metadata, groups, verification, settings }: Ports,
  request: TxnOffsetCommitRequest,
  version: number
): Promise<Verdict> {
  const { transactionalId, groupId } = request
  const topic = metadata.image.topicByName(internalTopics.consumerOffsets)
  const index = groups.partitionOf(groupId)
  if (topic === undefined || index === undefined) {
    return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, guard: undefined }
  }
  const adds = version >= ADDS_VERSION
  const verifies = adds || settings()['transaction.partition.verification.enable']
  if (!verifies) return { errorCode: ErrorCode.NONE, guard: undefined }
  const producerId = ProducerId(request.producerId)
  const producerEpoch = ProducerEpoch(request.producerEpoch)
  const target = { topicId: topic.id, topic: topic.name, partition: PartitionIndex(index) }
  const [verdict] = await verifyTargets(verification, { transactionalId, producerId, producerEpoch, adds }, [target])
  return { ...verdict!, errorCode: reportedCode(verdict!.errorCode, version) }
}

/** Transient errors are reported as COORDINATOR_LOAD_IN_PROGRESS, which producers retry. */
function reportedCode(code: number, version: number): number {
  if (code === ErrorCode.NOT_ENOUGH_REPLICAS) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  return abortableCode(code, version >= ABORTABLE_VERSION)
}
