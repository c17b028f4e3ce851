import { ErrorCode } from '@gregor/protocol'

/** Older versions do not have TRANSACTION_ABORTABLE (KIP-890). */
export function abortableCode(errorCode: number, knowsAbortable: boolean): number {
  return errorCode === ErrorCode.TRANSACTION_ABORTABLE && !knowsAbortable ? ErrorCode.INVALID_TXN_STATE : errorCode
}

/** Older versions report a fenced producer as INVALID_PRODUCER_EPOCH (KIP-588). */
export function fencedCode(errorCode: number, knowsFenced: boolean): number {
  return errorCode === ErrorCode.PRODUCER_FENCED && !knowsFenced ? ErrorCode.INVALID_PRODUCER_EPOCH : errorCode
}
