import { ErrorCode } from '@gregor/protocol'
import { InitProducerIdApi, type InitProducerIdResponseInput } from '@gregor/protocol/messages/init-producer-id'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import { fencedCode } from '../transactions/error-codes.ts'

type Ports = PortsOf<'producerIds' | 'transactions' | 'logger'>

/** The first version with PRODUCER_FENCED. */
const FENCED_VERSION = 4

/**
 * InitProducerId: v0-5
 *
 * Behavior:
 * - An idempotent producer gets a new id with epoch 0 from any broker.
 * - A transactional producer gets its id from the coordinator of its transactional id. The coordinator fences the
 *   previous instance. While that instance's transaction is completing, the response is CONCURRENT_TRANSACTIONS, and
 *   the producer retries.
 * - When the controller cannot allocate ids, the response is COORDINATOR_NOT_AVAILABLE, and the producer retries.
 *
 * Version notes:
 * - v3: the producer's current id and epoch (KIP-360); without a transactional id they are ignored
 * - v4: PRODUCER_FENCED; v5: TRANSACTION_ABORTABLE (KIP-890); v6 is not stable
 */
export const initProducerIdHandler = serve(InitProducerIdApi, (ports: Ports) => ({
  handle: async ({ transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch }, { apiVersion }) => {
    if (transactionalId === null) return newProducer(ports)
    const response = await ports.transactions.initProducer({ transactionalId, timeoutMs, producerId, producerEpoch })
    return { ...response, errorCode: fencedCode(response.errorCode, apiVersion >= FENCED_VERSION) }
  },
  failed: ({ errorCode }) => ({ errorCode, producerId: -1, producerEpoch: -1 })
}))

async function newProducer({ producerIds, logger }: Ports): Promise<InitProducerIdResponseInput> {
  try {
    return { errorCode: ErrorCode.NONE, producerId: await producerIds.take(), producerEpoch: 0 }
  } catch (error) {
    logger.debug({ err: error }, 'Cannot allocate producer ids: the controller did not respond')
    return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, producerId: -1, producerEpoch: -1 }
  }
}
