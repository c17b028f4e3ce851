import {
  type Clock,
  yieldToEventLoop,
  type PartitionIndex,
  ProducerEpoch,
  ProducerId,
  type Scheduler
} from '@gregor/base'
import { internalTopics } from '@gregor/metadata'
import { buildEndTransactionBatch, ControlRecordType, ErrorCode } from '@gregor/protocol'
import type {
  WritableTxnMarker,
  WritableTxnMarkerResult,
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse
} from '@gregor/protocol/messages/write-txn-markers'
import type { AppendEntry, AppendOutcome, Replicas } from '@gregor/replication'
import type { MetadataSource } from '../ports.ts'
import { findPartition } from '../metadata/topic-reference.ts'

export interface PartitionMarker {
  readonly partition: PartitionIndex
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  readonly coordinatorEpoch: number
  readonly commits: boolean
  /** The level of transaction.version (KIP-890). */
  readonly transactionVersion: number
}

/**
 * Writes markers to `__consumer_offsets` through the group coordinator, whose state is derived from that topic. A
 * marker commits or aborts the transaction's offsets, so it must be applied in order with the other records.
 */
export interface OffsetsMarkers {
  /** Resolves with 0 once the marker is committed, or with an error code. Never rejects. */
  complete(marker: PartitionMarker): Promise<number>
}

export interface TxnMarkerPorts {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly metadata: MetadataSource
  readonly replicas: Pick<Replicas, 'append'>
  /** The maximum time to wait for a marker to be replicated. */
  readonly timeoutMsMax: number
  /** If undefined, markers are written to `__consumer_offsets` in the same way as to any other topic. */
  readonly offsetsMarkers?: OffsetsMarkers
}

/** One request may end thousands of transactions. Markers are written in chunks to avoid blocking other traffic. */
const MARKERS_PER_TURN = 32

/** Handles a WriteTxnMarkers request (key 27) from a client or from one of the cluster's coordinators. */
export type WriteTxnMarkers = (request: WriteTxnMarkersRequest) => Promise<WriteTxnMarkersResponse>

/**
 * Appends transaction markers to partitions that this broker leads. Responds once all in-sync replicas have the
 * markers. Each partition has its own error code. The coordinator retries after a temporary error, such as a leader
 * change, too few replicas or a timeout. Retrying is safe because a duplicate marker is harmless. The coordinator gives
 * up if another coordinator or a later producer epoch has taken over.
 */
export function createTxnMarkerWriter(ports: TxnMarkerPorts): WriteTxnMarkers {
  return async ({ markers }) => {
    const written: Promise<WritableTxnMarkerResult[]>[] = []
    for (let start = 0; start < markers.length; start += MARKERS_PER_TURN) {
      if (start > 0) await yieldToEventLoop(ports)
      written.push(write(ports, markers.slice(start, start + MARKERS_PER_TURN)))
    }
    return { markers: (await Promise.all(written)).flat() }
  }
}

function write(ports: TxnMarkerPorts, markers: readonly WritableTxnMarker[]): Promise<WritableTxnMarkerResult[]> {
  const plan = new MarkerPlan(ports)
  const placed = markers.map((marker) => ({ producerId: marker.producerId, topics: plan.place(marker) }))
  return plan.execute().then((codes) =>
    placed.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, slot }) => ({ partitionIndex, errorCode: codes[slot]! }))
      }))
    }))
  )
}

interface PlacedTopic {
  readonly name: string
  readonly partitions: readonly { readonly partitionIndex: number; readonly slot: number }[]
}

/** The appends for a subset of a request's markers. The plan holds an error code for each partition of each marker. */
class MarkerPlan {
  readonly #ports: TxnMarkerPorts
  readonly #codes: number[] = []
  readonly #offsetsWrites: Promise<void>[] = []
  readonly #entries: AppendEntry[] = []
  /** For each entry, the index of its error code in `#codes`. */
  readonly #slots: number[] = []

  constructor(ports: TxnMarkerPorts) {
    this.#ports = ports
  }

  place(marker: WritableTxnMarker): PlacedTopic[] {
    return marker.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => {
        this.#placeOne(marker, name, partitionIndex)
        return { partitionIndex, slot: this.#codes.length - 1 }
      })
    }))
  }

  async execute(): Promise<number[]> {
    const { replicas, timeoutMsMax } = this.#ports
    const entries = this.#entries
    if (entries.length > 0) {
      const outcomes = await new Promise<readonly AppendOutcome[]>((resolve) => {
        replicas.append({ acks: -1, timeoutMs: timeoutMsMax, origin: 'coordinator', entries }, resolve)
      })
      for (const [index, { errorCode }] of outcomes.entries())
        this.#codes[this.#slots[index]!] = namedTopicCode(errorCode)
    }
    await Promise.all(this.#offsetsWrites)
    return this.#codes
  }

  #placeOne(marker: WritableTxnMarker, name: string, partitionIndex: number): void {
    const { metadata, clock, offsetsMarkers } = this.#ports
    const topic = metadata.image.topicByName(name)
    const partition = topic && findPartition(topic, partitionIndex)
    const { producerId, producerEpoch, coordinatorEpoch, transactionVersion, transactionResult: commits } = marker
    if (topic === undefined || partition === undefined) this.#codes.push(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    else if (producerId < 0 || producerEpoch < 0) this.#codes.push(ErrorCode.INVALID_REQUEST)
    else if (offsetsMarkers !== undefined && name === internalTopics.consumerOffsets) {
      const producer = { producerId: ProducerId(producerId), producerEpoch: ProducerEpoch(producerEpoch) }
      const ending = { partition, ...producer, coordinatorEpoch, commits, transactionVersion }
      const slot = this.#codes.push(ErrorCode.NONE) - 1
      this.#offsetsWrites.push(offsetsMarkers.complete(ending).then((code) => void (this.#codes[slot] = code)))
    } else {
      const type = commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT
      const isDecisionTime = marker.decidedMs >= 0
      const time = { isDecisionTime, timestamp: isDecisionTime ? marker.decidedMs : clock.wallMs() }
      const records = buildEndTransactionBatch({ type, producerId, producerEpoch, coordinatorEpoch, ...time })
      this.#slots.push(this.#codes.length)
      this.#codes.push(ErrorCode.NONE)
      this.#entries.push({ topicId: topic.id, partition, records, transactionVersion })
    }
  }
}

/** The request uses topic names, so a topic that was just deleted must not be reported as UNKNOWN_TOPIC_ID. */
function namedTopicCode(errorCode: number): number {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_ID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode
}
