import { BatchBuilder, type CompressionCodec, ErrorCode, prepareZstd, recordsOf } from '@gregor/protocol'
import type { ClientContext } from '../context.ts'
import { BatchSender, type Producer, RefusedError } from './batch-sender.ts'

/** How long a partition may be without an available leader. */
const RETRY_MS = 30_000

export interface WriterOptions {
  readonly acks: -1 | 0 | 1
  readonly compression: CompressionCodec
}

/**
 * Writes batches to partitions. With acks=all it is idempotent: a retry does not duplicate records, and several batches of a
 * partition may be under way, since the log takes them in their order only.
 */
export class PartitionWriter {
  readonly #sender: BatchSender
  readonly #options: WriterOptions
  /** The sequence of the next batch of each partition, and the result of the one before. */
  readonly #partitions = new Map<number, { sequence: number; last: Promise<unknown> }>()
  /** Partitions whose logs know the producer. To a new one they would allow any sequence. */
  readonly #introduced = new Set<number>()
  #producer: Promise<Producer> | undefined

  constructor(session: ClientContext, topic: string, options: WriterOptions) {
    this.#sender = new BatchSender(session, topic, { acks: options.acks, retryMs: RETRY_MS })
    this.#options = options
  }

  /**
   * Writes a batch, split when it is too large for the topic; resolves with the offset of the first record, undefined with
   * acks=0. With acks=all the next batch may follow before that.
   */
  write(partition: number, batch: BatchBuilder): Promise<number | undefined> {
    const { sequence, last } = this.#partitions.get(partition) ?? { sequence: 0, last: Promise.resolve() }
    const writing = this.#writeAfter(last, partition, { batch, sequence })
    // 0 follows 2^31 - 1, as for every producer.
    this.#partitions.set(partition, { sequence: (sequence + batch.count) % 2 ** 31, last: writing })
    return writing
  }

  /** Rejects when an earlier batch could not be written. */
  async #writeAfter(earlier: Promise<unknown>, partition: number, next: NextBatch): Promise<number | undefined> {
    if (this.#options.acks !== -1 || !this.#introduced.has(partition)) {
      await earlier
      return this.#write(partition, next)
    }
    // The leader refuses it if one before it is missing.
    const early = await this.#sender.send(partition, await this.#build(next)).catch(() => 'refused')
    await earlier
    return typeof early === 'string' ? this.#write(partition, next) : early.baseOffset
  }

  async #write(partition: number, { batch, sequence }: NextBatch): Promise<number | undefined> {
    try {
      const { baseOffset } = await this.#sender.sendUntilTaken(partition, await this.#build({ batch, sequence }))
      this.#introduced.add(partition)
      return this.#options.acks === 0 ? undefined : baseOffset
    } catch (error) {
      const isTooLarge = error instanceof RefusedError && error.code === ErrorCode.MESSAGE_TOO_LARGE
      if (!isTooLarge || batch.count === 1) throw error
    }
    const [first, second] = halvesOf(batch)
    const offset = await this.#write(partition, { batch: first, sequence })
    await this.#write(partition, { batch: second, sequence: (sequence + first.count) % 2 ** 31 })
    return offset
  }

  async #build({ batch, sequence }: NextBatch): Promise<Buffer> {
    await prepareZstd()
    return batch.build({ compression: this.#options.compression, ...(await this.#identity(sequence)) })
  }

  async #identity(baseSequence: number): Promise<object> {
    if (this.#options.acks !== -1) return {}
    // Partitions are written in parallel by one producer.
    this.#producer ??= this.#sender.newProducer()
    return { ...(await this.#producer), baseSequence }
  }
}

interface NextBatch {
  readonly batch: BatchBuilder
  readonly sequence: number
}

function halvesOf(batch: BatchBuilder): readonly [BatchBuilder, BatchBuilder] {
  const halves = [new BatchBuilder(), new BatchBuilder()] as const
  const records = recordsOf(batch.build(), { decompressedBytesMax: batch.bytes })
  for (const record of records) halves[record.offset < batch.count >>> 1 ? 0 : 1].add(record)
  return halves
}
