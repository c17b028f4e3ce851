import { PartitionIndex, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  ShareFetchApi,
  type ShareFetchRequest,
  type ShareFetchResponseInput
} from '@gregor/protocol/messages/share-fetch'
import { type PartitionResponse, shareFetch } from '@gregor/share'
import { ResponseMemory } from '../fetch/response-memory.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { readShareRequest, type ShareMessagePorts, shareResponses } from '../share/share-messages.ts'

type Ports = ShareMessagePorts & PortsOf<'clock' | 'scheduler' | 'shares' | 'settings' | 'quotas'>

const AcquireMode = { batchOptimized: 0, recordLimit: 1 } as const
const NO_RECORDS = Buffer.alloc(0)

/**
 * ShareFetch: v1-2
 *
 * Behavior:
 * - Applies the request's acknowledgements and waits until they are saved. Then it acquires records from the session's
 *   partitions, and waits up to maxWaitMs for minBytes (KIP-932).
 * - The response contains complete batches and lists the acquired offsets. Markers and aborted batches are never
 *   acquired.
 * - Epoch 0 opens a session, which ends with its connection. Epoch -1 closes the session and releases its records.
 * - While the share coordinator is unavailable or a limit is reached, a partition returns no records and no error code,
 *   because Kafka's clients treat unexpected codes as fatal. The partition's error message gives the reason.
 * - A client that has exceeded its consumer_byte_rate still gets its records, because they are already locked. The
 *   client is throttled afterwards.
 *
 * Version notes:
 * - v2: maxRecords can be exact (KIP-1206); a request can renew locks, in which case it fetches nothing (KIP-1222)
 */
export const shareFetchHandler = serve(ShareFetchApi, (ports: Ports) => ({
  handle: (request, context) => {
    const failure = checkRequest(request)
    return failure === undefined ? fetch(ports, request, context) : failed(failure)
  },
  failed,
  errorCodes: function* ({ errorCode, responses }) {
    yield errorCode
    for (const { partitions } of responses)
      for (const partition of partitions) yield partition.errorCode || partition.acknowledgeErrorCode
  }
}))

function failed({ errorCode, errorMessage }: Failure): ShareFetchResponseInput {
  return { errorCode, errorMessage, acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] }
}

function checkRequest(request: ShareFetchRequest): Failure | undefined {
  const { shareAcquireMode, isRenewAck, maxBytes, minBytes, maxRecords, maxWaitMs } = request
  const errorCode = ErrorCode.INVALID_REQUEST
  if (shareAcquireMode !== AcquireMode.batchOptimized && shareAcquireMode !== AcquireMode.recordLimit) {
    return { errorCode, errorMessage: `ShareAcquireMode is 0 or 1, not ${shareAcquireMode}` }
  }
  if (!isRenewAck || [maxBytes, minBytes, maxRecords, maxWaitMs].every((limit) => limit === 0)) return undefined
  return {
    errorCode,
    errorMessage:
      'A request with IsRenewAck cannot fetch records: MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0'
  }
}

async function fetch(
  ports: Ports,
  request: ShareFetchRequest,
  context: RequestContext
): Promise<ShareFetchResponseInput> {
  const { maxWaitMs, maxRecords, batchSize } = request
  const maxBytes = Math.min(request.maxBytes, ports.settings()['fetch.max.bytes'], ports.quotas.fetchBytesMax(context))
  const response = await shareFetch(ports.shares, {
    ...readShareRequest(ports, request, context),
    forgotten: request.forgottenTopicsData.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => ({ topicId: TopicId(topicId), partition: PartitionIndex(partition) }))
    ),
    limits: {
      deadlineMs: ports.clock.monotonicMs() + maxWaitMs,
      minBytes: Math.min(request.minBytes, maxBytes),
      maxBytes,
      maxRecords,
      batchSize,
      isExact: request.shareAcquireMode === AcquireMode.recordLimit,
      room: context.memory && new ResponseMemory(context.memory, ports.scheduler, maxWaitMs)
    }
  })
  if (!response.ok) return failed(response.error)
  const { partitions: answers, lockMs } = response.value
  const topics = shareResponses(ports, { answers, listener: context.connection.listener }, partitionData)
  const throttleTimeMs = ports.quotas.chargeAcquired(
    context,
    topics.responses.flatMap(({ partitions }) => partitions)
  )
  return { throttleTimeMs, errorCode: ErrorCode.NONE, acquisitionLockTimeoutMs: lockMs, ...topics }
}

function partitionData(
  { partition, fetchRefusal, acknowledgeRefusal, holdUp, batches = [], acquired = [] }: PartitionResponse,
  currentLeader: { readonly leaderId: number; readonly leaderEpoch: number }
) {
  return {
    partitionIndex: partition,
    errorCode: fetchRefusal?.errorCode ?? ErrorCode.NONE,
    errorMessage: fetchRefusal?.errorMessage ?? holdUp ?? null,
    acknowledgeErrorCode: acknowledgeRefusal?.errorCode ?? ErrorCode.NONE,
    acknowledgeErrorMessage: acknowledgeRefusal?.errorMessage ?? null,
    currentLeader,
    records: batches.length > 1 ? Buffer.concat(batches) : (batches[0] ?? NO_RECORDS),
    acquiredRecords: acquired
  }
}
