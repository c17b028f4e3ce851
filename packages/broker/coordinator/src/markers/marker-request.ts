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
  const byTask = new Map<MarkerTask, Map<string, number[]>>()
  for (const { task, topic, partition } of markers) {
    let topics = byTask.get(task)
    if (topics === undefined) byTask.set(task, (topics = new Map()))
    const partitions = topics.get(topic)
    if (partitions === undefined) topics.set(topic, [partition])
    else partitions.push(partition)
  }
  return { markers: Array.from(byTask, ([task, topics]) => markerOf(task, topics)) }
}

function markerOf(task: MarkerTask, topics: ReadonlyMap<string, readonly number[]>): WritableTxnMarkerInput {
  const { producerId, producerEpoch, commit, coordinatorEpoch, transactionVersion } = task
  return {
    producerId,
    producerEpoch,
    transactionResult: commit,
    topics: Array.from(topics, ([name, partitionIndexes]) => ({ name, partitionIndexes })),
    coordinatorEpoch,
    transactionVersion
  }
}

/** Finds a marker's error code in a response. A partition missing from the response is treated as failed. */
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
 * transaction.
 */
type MarkerOutcome = 'written' | 'superseded' | 'fenced' | 'retry'

export function markerOutcome(errorCode: number): MarkerOutcome {
  switch (errorCode) {
    case ErrorCode.NONE:
      return 'written'
    case ErrorCode.INVALID_PRODUCER_EPOCH:
    case ErrorCode.PRODUCER_FENCED:
      return 'superseded'
    case ErrorCode.TRANSACTION_COORDINATOR_FENCED:
      return 'fenced'
    default:
      return 'retry'
  }
}
