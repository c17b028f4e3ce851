import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { type PartitionProduceResponse, ProduceApi } from '@gregor/protocol/messages/produce'
import { answerText, checked } from '../checked.ts'
import { leadersOf } from '../leaders.ts'
import { partitionText } from '../partitions.ts'
import { KafkaError } from '../errors.ts'
import type { ClientContext } from '../context.ts'

/** The newest version with topic names; later ones have ids. */
const PRODUCE_BY_NAME_MAX = 12
/** How long a leader may wait for all in-sync replicas. */
const REPLICATION_MS = 10_000
const RETRY_PAUSE_MS = 100

export interface SenderOptions {
  readonly acks: -1 | 0 | 1
  /** How long a partition may be without an available leader. */
  readonly retryMs: number
  /** Nothing is tried again after it has aborted. */
  readonly until?: AbortSignal
  /** By `partitionText`, where the caller has just looked them up. */
  readonly leaders?: ReadonlyMap<string, number>
}

export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

/** Both are -1 where the leader reports none. */
export type Written = Pick<PartitionProduceResponse, 'baseOffset' | 'logAppendTimeMs'>

/** The leader refused the batch for good. */
export class RefusedError extends KafkaError {
  /** The records at fault, where the leader names them. */
  readonly recordErrors: PartitionProduceResponse['recordErrors']

  constructor(place: string, { errorCode, errorMessage, recordErrors }: PartitionProduceResponse) {
    super(`${place} refused the records: ${answerText(errorCode, errorMessage)}`, { code: errorCode })
    this.recordErrors = recordErrors
  }
}

/** Takes finished batches to the leaders of a topic. With acks=all they must carry a producer id, since they are sent again. */
export class BatchSender {
  readonly #session: ClientContext
  readonly #topic: string
  readonly #options: SenderOptions
  #leaders: ReturnType<typeof leadersOf> | undefined

  constructor(session: ClientContext, topic: string, options: SenderOptions) {
    this.#session = session
    this.#topic = topic
    this.#options = options
    this.#leaders = options.leaders && Promise.resolve(options.leaders)
  }

  async newProducer(): Promise<Producer> {
    const since = this.#session.clock.monotonicMs()
    for (;;) {
      const connection = await this.#session.cluster.any()
      const answer = await connection.request(InitProducerIdApi, { transactionalId: null, transactionTimeoutMs: 0 })
      // A broker that has just started, or whose controller is down, may have no ids for a moment.
      if (errorInfo(answer.errorCode).retriable && (await this.#pauseForRetry(since))) continue
      checked(answer.errorCode, 'cannot get a producer id')
      return { producerId: answer.producerId, producerEpoch: answer.producerEpoch }
    }
  }

  async sendUntilTaken(partition: number, batch: Buffer): Promise<Written> {
    const since = this.#session.clock.monotonicMs()
    for (;;) {
      const outcome = await this.send(partition, batch)
      if (typeof outcome !== 'string') return outcome
      if (!(await this.#pauseForRetry(since)))
        throw new KafkaError(`${this.#nameOf(partition)} cannot be written: ${outcome}`)
    }
  }

  /** One attempt: returns the offset of the batch, or the reason for a retry. Throws final errors. */
  async send(partition: number, batch: Buffer): Promise<Written | string> {
    this.#leaders ??= leadersOf(this.#session.cluster, [{ topic: this.#topic, partition }])
    const leader = (await this.#leaders).get(this.#nameOf(partition))
    const outcome = await this.#sendTo(leader, partition, batch)
    // Another broker may lead now.
    if (typeof outcome === 'string') this.#leaders = undefined
    return outcome
  }

  /** Resolves with false when it is time to give up. */
  async #pauseForRetry(sinceMs: number): Promise<boolean> {
    const { retryMs, until = new AbortController().signal } = this.#options
    if (this.#session.clock.monotonicMs() - sinceMs > retryMs) return false
    await this.#session.pause(RETRY_PAUSE_MS, until)
    return !until.aborted
  }

  async #sendTo(leader: number | undefined, partition: number, batch: Buffer): Promise<Written | string> {
    const { cluster } = this.#session
    const place = this.#nameOf(partition)
    if (leader === undefined) return `it has no leader; \`gregor why ${place}\` shows the reason`
    const { acks } = this.#options
    const message = {
      acks,
      timeoutMs: REPLICATION_MS,
      topicData: [{ name: this.#topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: partition, records: batch }] }]
    }
    try {
      const connection = await cluster.broker(leader)
      if (acks === 0) {
        await connection.send(ProduceApi, message, { max: PRODUCE_BY_NAME_MAX })
        return { baseOffset: -1, logAppendTimeMs: -1 }
      }
      const range = { max: PRODUCE_BY_NAME_MAX, extraMs: REPLICATION_MS }
      const { responses } = await connection.request(ProduceApi, message, range)
      return answerOf(place, responses[0]?.partitionResponses[0])
    } catch (error) {
      // Without a producer id a retry could duplicate the batch.
      if (error instanceof KafkaError && acks === -1 && !(error instanceof RefusedError)) return error.message
      throw error
    }
  }

  #nameOf(partition: number): string {
    return partitionText({ topic: this.#topic, partition })
  }
}

function answerOf(place: string, answer: PartitionProduceResponse | undefined): Written | string {
  if (answer === undefined) throw new KafkaError(`${place}: the broker did not report a result for the records`)
  const { errorCode, errorMessage } = answer
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return answer
  if (errorInfo(errorCode).retriable && errorCode !== ErrorCode.CORRUPT_MESSAGE)
    return answerText(errorCode, errorMessage)
  throw new RefusedError(place, answer)
}
