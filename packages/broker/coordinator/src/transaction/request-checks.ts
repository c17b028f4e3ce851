import { ErrorCode } from '@gregor/protocol'
import { fitsInRecord } from '../runtime/record-strings.ts'
import type { ProducerClaim } from './inputs.ts'
import type { ProducerIdentity, TransactionMetadata } from './metadata.ts'

export function checkTransactionalId(transactionalId: string): ErrorCode {
  return transactionalId !== '' && fitsInRecord(transactionalId) ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST
}

/** A request must include both a producer id and an epoch, or it must omit both. */
export function checkExpected({ producerId, producerEpoch }: ProducerIdentity): ErrorCode {
  return producerId < 0 === producerEpoch < 0 ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST
}

/** Whether a request comes from the current producer of its transactional id. */
export function checkClaim(transaction: TransactionMetadata | undefined, claim: ProducerClaim): ErrorCode {
  if (transaction === undefined || transaction.producerId !== claim.producerId) {
    return ErrorCode.INVALID_PRODUCER_ID_MAPPING
  }
  return transaction.producerEpoch === claim.producerEpoch ? ErrorCode.NONE : ErrorCode.PRODUCER_FENCED
}
