import { LruMap } from '@gregor/base'
import { baseSequenceOf, ErrorCode, errorInfo, producerEpochOf, producerIdOf } from '@gregor/protocol'
import type { AppendEntry, AppendOutcome } from '@gregor/replication'
import type { LinkPorts } from '../ports.ts'
import { failure } from './outcomes.ts'

type Ports = Pick<LinkPorts, 'image' | 'replicas' | 'clock'>

/** What this broker knows about one idempotent producer in one partition. */
interface Producer {
  /** Whether a different producer may have the same id at the source. */
  readonly sharesId: boolean
  /** True once the source has accepted a batch. From then on, the source checks the sequence numbers. */
  isKnownAtSource: boolean
  /** The first batch that failed and will be retried. */
  awaited?: { readonly epoch: number; readonly sequence: number; readonly untilMs: number }
}

const PRODUCERS_MAX = 100_000
/** The retry may go to another broker, so later batches do not wait for it forever. */
const RETRY_WAIT_MS = 10_000

/**
 * Protects an idempotent producer's first batch in a partition. A source accepts any sequence number from a producer
 * that it does not know (KIP-360), so it cannot detect that a later batch has overtaken the first one.
 */
export class ProducerGate {
  readonly #ports: Ports
  readonly #producers = new LruMap<Producer>(PRODUCERS_MAX)

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** Whether later batches of the producer must wait for the outcome of this one. */
  isFirst(entry: AppendEntry): boolean {
    return this.#producerOf(entry)?.isKnownAtSource === false
  }

  refusal(entry: AppendEntry): AppendOutcome | undefined {
    const producer = this.#producerOf(entry)
    if (producer === undefined || producer.isKnownAtSource) return undefined
    const { records } = entry
    if (producer.sharesId)
      return failure(
        ErrorCode.POLICY_VIOLATION,
        `The link's source already has a producer with id ${producerIdOf(records)}, and could drop this batch as a duplicate. Restart this producer, so that it gets a new id`
      )
    const { awaited } = producer
    if (awaited === undefined || awaited.untilMs < this.#ports.clock.monotonicMs()) return undefined
    if (awaited.epoch !== producerEpochOf(records) || baseSequenceOf(records) <= awaited.sequence) return undefined
    return failure(ErrorCode.NOT_ENOUGH_REPLICAS, `The batch with sequence ${awaited.sequence} must be forwarded first`)
  }

  /** Records the outcome of a batch that passed the `refusal` check. */
  noteOutcome(entry: AppendEntry, { errorCode }: AppendOutcome): void {
    const producer = this.#producerOf(entry)
    if (producer === undefined) return
    if (errorCode === ErrorCode.NONE) producer.isKnownAtSource = true
    else if (errorInfo(errorCode).retriable) {
      const untilMs = this.#ports.clock.monotonicMs() + RETRY_WAIT_MS
      producer.awaited = { epoch: producerEpochOf(entry.records), sequence: baseSequenceOf(entry.records), untilMs }
    }
  }

  #producerOf(entry: AppendEntry): Producer | undefined {
    const id = producerIdOf(entry.records)
    if (id < 0) return undefined
    const key = `${entry.topicId} ${entry.partition} ${id}`
    const producer = this.#producers.get(key) ?? { sharesId: this.#sharesId(entry), isKnownAtSource: false }
    this.#producers.set(key, producer)
    return producer
  }

  /**
   * Both clusters allocated the same producer ids before the first link was created. A producer that has moved here
   * from the source continues from its previous sequence number or epoch. One that starts again from 0 is a different
   * producer.
   */
  #sharesId({ topicId, partition, records }: AppendEntry): boolean {
    const { image, replicas } = this.#ports
    const id = producerIdOf(records)
    if (id >= (image.ambiguousProducerIdsEnd.get() ?? 0) || baseSequenceOf(records) !== 0) return false
    const copied = replicas.activeProducers(topicId, partition).producers.find(({ producerId }) => producerId === id)
    return copied !== undefined && copied.producerEpoch >= producerEpochOf(records)
  }
}
