import { TransactionVersion } from '@gregor/coordinator'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import { fencedCode } from '../transactions/error-codes.ts'

const FENCED_VERSION = 2
/** From this version on, the producer gets a new epoch at the end of each transaction (KIP-890, part 2). */
const BUMP_VERSION = 5

/**
 * EndTxn: v0-5
 *
 * Behavior:
 * - The response is sent once the outcome is in the coordinator's log and can no longer change. The markers are written
 *   afterwards. The producer's next transaction cannot start until all partitions have them.
 * - A retried request gets the same response as the original.
 *
 * Version notes:
 * - v2: PRODUCER_FENCED; v4: TRANSACTION_ABORTABLE (KIP-890); v5: returns the producer's next epoch or id
 */
export const endTxnHandler = serve(EndTxnApi, ({ transactions }: PortsOf<'transactions'>) => ({
  handle: async ({ transactionalId, producerId, producerEpoch, committed: commit }, { apiVersion }) => {
    const clientVersion = apiVersion >= BUMP_VERSION ? TransactionVersion.v2 : TransactionVersion.v0
    const claim = { transactionalId, producerId, producerEpoch }
    const response = await transactions.endTransaction({ ...claim, commit, clientVersion })
    const errorCode = fencedCode(response.errorCode, apiVersion >= FENCED_VERSION)
    return { throttleTimeMs: 0, ...response, errorCode }
  },
  failed: ({ errorCode }) => ({ errorCode })
}))
