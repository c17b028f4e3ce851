import { groupBy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type {
  WritableTxnMarkerInput,
  WriteTxnMarkersRequestInput,
  WriteTxnMarkersResponse
} from '@gregor/protocol/messages/write-txn-markers'
import type { MarkerTask } from '../transaction/marker-task.ts'

export interface Marker {
  readonly task: MarkerTask
  readonly topic: string
  readonly partition: number
}

/** Builds one WriteTxnMarkers request with all markers for a broker, grouped by transaction. */
export function markerRequest(markers: readonly Marker[]): WriteTxnMarkersRequestInput {
  const byTask = groupBy(markers, ({ task }) => task)
  return { markers: Array.from(byTask, ([task, own]) => markerOf(task, own)) }
}

function markerOf(task: MarkerTask, markers: readonly Marker[]): WritableTxnMarkerInput {
  const byTopic = groupBy(markers, ({ topic }) => topic)
  const { producerId, producerEpoch, commit, coordinatorEpoch, transactionVersion, decidedMs } = task
  return {
    producerId,
    producerEpoch,
    transactionResult: commit,
    topics: Array.from(byTopic, ([name, own]) => ({ name, partitionIndexes: own.map(({ partition }) => partition) })),
    coordinatorEpoch,
    transactionVersion,
    decidedMs
  }
}

/** Finds a marker's error code in a response. If the response omits the partition, the write counts as failed. */
export function responseCodes(response: WriteTxnMarkersResponse): (marker: Marker) => number {
  const codes = new Map<string, number>()
  for (const { producerId, topics } of response.markers) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        codes.set(`${producerId} ${name} ${partitionIndex}`, errorCode)
      }
    }
  }
  return ({ task, topic, partition }) =>
    codes.get(`${task.producerId} ${topic} ${partition}`) ?? ErrorCode.UNKNOWN_SERVER_ERROR
}

/**
 * The meaning of a marker's error code. 'superseded' means that the partition has a later producer epoch, so the
 * transaction has already ended in that partition. 'fenced' means that a later coordinator has taken over the
 * transaction. 'mirrored' means that the topic has become a mirror, so only the source cluster can end its
 * transactions.
 */
type MarkerOutcome = 'written' | 'superseded' | 'fenced' | 'mirrored' | 'retry'

export function markerOutcome(errorCode: number): MarkerOutcome {
  switch (errorCode) {
    case ErrorCode.NONE:
      return 'written'
    case ErrorCode.INVALID_PRODUCER_EPOCH:
    case ErrorCode.PRODUCER_FENCED:
      return 'superseded'
    case ErrorCode.TRANSACTION_COORDINATOR_FENCED:
      return 'fenced'
    case ErrorCode.POLICY_VIOLATION:
      return 'mirrored'
    default:
      return 'retry'
  }
}
