import { ErrorCode } from '@gregor/protocol'
import { ShareAcknowledgeApi, type ShareAcknowledgeResponseInput } from '@gregor/protocol/messages/share-acknowledge'
import { shareAcknowledge } from '@gregor/share'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { Failure } from '../requests/handler.ts'
import { readShareRequest, type ShareMessagePorts, shareResponses } from '../share/share-messages.ts'

type Ports = ShareMessagePorts & PortsOf<'shares'>

/**
 * ShareAcknowledge: v1-2
 *
 * Behavior:
 * - Accepts, releases or rejects records, and responds once the share coordinator has saved the result (KIP-932).
 * - A partition's acknowledgements are applied atomically. INVALID_RECORD_STATE means that at least one of the records
 *   is not locked by the member. Kafka does not report this for records below the start offset. Gregor does, so a
 *   member always learns that it lost its lock.
 * - COORDINATOR_NOT_AVAILABLE means that the acknowledgements were applied but not saved yet. They are saved later
 *   unless the leader changes.
 * - The request cannot open a session. It must use one that ShareFetch opened. Epoch -1 closes the session and releases
 *   its remaining records.
 * - Gregor's own clients add the worker's error text in a tagged field. The text is copied into the dead letter.
 *   Another tagged field marks released records that never reached a worker. That delivery is not counted.
 *
 * Version notes:
 * - v2: renews locks, and returns their duration (KIP-1222)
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
