import { ErrorCode } from '@gregor/protocol'

/** What an append's error code implies about the appended records. */
type AppendOutcome = 'committed' | 'in-log' | 'refused' | 'unknown'

/**
 * Errors that apply to only one producer. If other appends are rolled back along with that producer's batch, they fail
 * with `dependentError`.
 */
const producerErrors: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.TRANSACTION_COORDINATOR_FENCED
])

const rejections: ReadonlySet<number> = new Set([
  ...producerErrors,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
])

/** Returns the error for an append that is rolled back because it depends on a rejected batch. */
export function dependentError(errorCode: number): number {
  return producerErrors.has(errorCode) ? ErrorCode.NOT_ENOUGH_REPLICAS : errorCode
}

/**
 * 'in-log' means that the leader has the records and followers may still replicate them, so the records must not be
 * rolled back. 'unknown' means that the outcome can be determined only from the log, so the state is reloaded.
 */
export function appendOutcome(errorCode: number): AppendOutcome {
  if (errorCode === ErrorCode.NONE) return 'committed'
  if (errorCode === ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND || errorCode === ErrorCode.REQUEST_TIMED_OUT) {
    return 'in-log'
  }
  return rejections.has(errorCode) ? 'refused' : 'unknown'
}

/** Maps a log error to a client error. Returns undefined if the record itself caused the error. */
export function coordinatorAppendError(errorCode: number): number | undefined {
  switch (errorCode) {
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR
    default:
      return undefined
  }
}
