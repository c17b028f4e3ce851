import { Offset, TimestampMs } from '@gregor/base'
import { errorInfo } from '@gregor/protocol'
import type { PartitionProduceResponse } from '@gregor/protocol/messages/produce'
import type { AppendOutcome } from '@gregor/replication'

export const failure = (errorCode: number, errorMessage = errorInfo(errorCode).message): AppendOutcome => ({
  errorCode,
  errorMessage,
  baseOffset: Offset(-1),
  lastOffset: Offset(-1),
  logAppendTimeMs: TimestampMs(-1),
  logStartOffset: Offset(-1),
  leaderHint: undefined
})

/** Omits the source's leader hint, because the producer would assume that it refers to a broker in this cluster. */
export function sourceOutcome(response: PartitionProduceResponse, lastOffsetDelta: number): AppendOutcome {
  const { errorCode, errorMessage, baseOffset, logAppendTimeMs, logStartOffset, recordErrors } = response
  return {
    errorCode,
    errorMessage:
      errorCode === 0 ? undefined : `The link's source responded: ${errorMessage ?? errorInfo(errorCode).message}`,
    recordErrors: recordErrors.map(({ batchIndex, batchIndexErrorMessage }) => ({
      batchIndex,
      message: batchIndexErrorMessage ?? ''
    })),
    baseOffset: Offset(baseOffset),
    lastOffset: Offset(baseOffset < 0 ? -1 : baseOffset + lastOffsetDelta),
    logAppendTimeMs: TimestampMs(logAppendTimeMs),
    logStartOffset: Offset(logStartOffset),
    leaderHint: undefined
  }
}
