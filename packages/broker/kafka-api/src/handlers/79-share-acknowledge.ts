import { ErrorCode } from '@gregor/protocol'
import { ShareAcknowledgeApi, type ShareAcknowledgeResponseInput } from '@gregor/protocol/messages/share-acknowledge'
import { shareAcknowledge, type SharePartitionManager } from '@gregor/share'
import { serve } from '../requests/api-registry.ts'
import type { Failure } from '../requests/handler.ts'
import { readShareRequest, type ShareMessagePorts, shareResponses } from '../share/share-messages.ts'

interface Ports extends ShareMessagePorts {
  readonly shares: SharePartitionManager
}

/**
 * ShareAcknowledge: v1-2
 *
 * Behavior:
 * - Accepts, releases or rejects records, and answers when the share coordinator has saved that (KIP-932).
 * - All acknowledgements of a partition are applied, or none. INVALID_RECORD_STATE says that the member does not hold one of the
 *   records. Kafka leaves that unsaid for records below the start offset; here a worker always learns that its lock was gone.
 * - After COORDINATOR_NOT_AVAILABLE they are applied, and saved later unless the leader changes.
 * - It goes on with the session of a ShareFetch, and cannot open one. Epoch -1 closes it and releases its other records.
 *
 * Version notes:
 * - v2: renews locks, and tells their duration (KIP-1222)
 */
export const shareAcknowledgeHandler = serve(ShareAcknowledgeApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const response = await shareAcknowledge(ports.shares, readShareRequest(ports, request, context))
    if (!response.ok) return failed(response.error)
    const { partitions: answers, lockMs } = response.value
    const topics = shareResponses(
      ports,
      { answers, listener: context.connection.listener },
      ({ partition, acknowledgeRefusal }, currentLeader) => ({
        partitionIndex: partition,
        errorCode: acknowledgeRefusal?.errorCode ?? ErrorCode.NONE,
        errorMessage: acknowledgeRefusal?.errorMessage ?? null,
        currentLeader
      })
    )
    return { errorCode: ErrorCode.NONE, acquisitionLockTimeoutMs: lockMs, ...topics }
  },
  failed,
  errorCodes: function* ({ errorCode, responses }) {
    yield errorCode
    for (const { partitions } of responses) for (const partition of partitions) yield partition.errorCode
  }
}))

function failed({ errorCode, errorMessage }: Failure): ShareAcknowledgeResponseInput {
  return { errorCode, errorMessage, acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] }
}
