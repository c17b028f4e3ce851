import { ErrorCode } from '@gregor/protocol'
import type { ProducerClaim } from './inputs.ts'
import type { TransactionMetadata } from './metadata.ts'

const STRING_BYTES_MAX = 0x7fff

export function checkTransactionalId(transactionalId: string): ErrorCode {
  const fits = transactionalId.length * 3 <= STRING_BYTES_MAX || Buffer.byteLength(transactionalId) <= STRING_BYTES_MAX
  return transactionalId !== '' && fits ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST
}

/** A request must have both a producer id and an epoch, or neither. */
export function checkExpected({
  producerId,
  producerEpoch
}: {
  readonly producerId: number
  readonly producerEpoch: number
}): ErrorCode {
  return producerId < 0 === producerEpoch < 0 ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST
}

/** Whether a request comes from the current producer of its transactional id. */
export function checkClaim(transaction: TransactionMetadata | undefined, claim: ProducerClaim): ErrorCode {
  if (transaction === undefined || transaction.producerId !== claim.producerId) {
    return ErrorCode.INVALID_PRODUCER_ID_MAPPING
  }
  return transaction.producerEpoch === claim.producerEpoch ? ErrorCode.NONE : ErrorCode.PRODUCER_FENCED
}
