import { checked } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ConflictError } from '../errors.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { stateOf } from './describe.ts'

const ended = (): ConflictError => new ConflictError('Nothing was aborted: this transaction has already ended.')

/**
 * Acts as a new instance of the producer, which makes the coordinator end the transaction in all partitions. If a
 * marker were written to just one partition, the producer could still commit in the other partitions.
 */
export const abortTransaction = operation({
  name: 'transactions abort',
  summary: 'Aborts the open transaction of a transactional id, and fences its producer.',
  route: 'POST /transactions/abort',
  permission: { transactionalId: 'Write' },
  input: s.object({
    transactionalId: s.name('The transactional id.'),
    startMs: s.integer(
      'The start time shown in the list of transactions. This ensures that a later transaction is not aborted by mistake.',
      {
        min: 0
      }
    )
  }),
  result: s.object({ aborted: s.string('The transactional id.') }),
  async run({ cluster, audit }, { transactionalId: id, startMs }) {
    const coordinator = await cluster.transactionCoordinator(id)
    const state = await stateOf(coordinator, id)
    if (state.transactionState !== 'Ongoing' || state.transactionStartTimeMs !== startMs) throw ended()
    const { transactionTimeoutMs, producerId, producerEpoch } = state
    const request = { transactionalId: id, transactionTimeoutMs, producerId, producerEpoch }
    const { errorCode } = await coordinator.request(InitProducerIdApi, request)
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.PRODUCER_FENCED) throw ended()
    // CONCURRENT_TRANSACTIONS means that the transaction is ending. It does not say whether the outcome is a commit or
    // an abort.
    if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS) checked(errorCode, `transaction ${id} was not aborted`)
    if ((await stateOf(coordinator, id)).transactionState.endsWith('Commit')) throw ended()
    const details = `producer ${producerId}, open since ${new Date(startMs).toISOString()}`
    audit?.({ operation: 'AbortTransaction', resource: `transactionalId ${id}`, details })
    return { aborted: id }
  }
})
