import { groupBy } from '@gregor/base'
import type { Session } from '@gregor/admin'
import { BatchSender, partitionText, type Producer, RefusedError, type TopicPartition } from '@gregor/client'
import { BatchBuilder, CompressionCodec, ErrorCode, type NewRecord, prepareZstd } from '@gregor/protocol'

/** Below the default of max.message.bytes. A batch that a topic refuses is split. */
const BATCH_BYTES_MAX = 1_000_000
/** How long a partition may be without an available leader. */
const RETRY_MS = 30_000
/** A job that is too large as it is was compressed by its producer. */
const compressions = [CompressionCodec.ZSTD, CompressionCodec.GZIP]

/** These refusals concern single records. */
const recordFaults: ReadonlySet<number | undefined> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP
])

export interface Outgoing extends TopicPartition {
  readonly record: NewRecord
}

/** Appends records in order, as an idempotent producer. A record that its topic refuses holds up no other. */
export class Resender {
  readonly #session: Session
  readonly #senders = new Map<string, BatchSender>()
  readonly #sequences = new Map<string, number>()
  #producer: Promise<Producer> | undefined

  constructor(session: Session) {
    this.#session = session
  }

  /** Resolves when all replicas have the records, with the reason for each one that was refused. */
  async send<One extends Outgoing>(all: readonly One[]): Promise<Map<One, string>> {
    await prepareZstd()
    const refused = new Map<One, string>()
    const writes = Array.from(groupBy(all, partitionText).values(), async (own) => {
      for (const batch of batchesOf(own)) await this.#write(batch, refused)
    })
    // No write may still be in flight when the command ends.
    await Promise.allSettled(writes)
    await Promise.all(writes)
    return refused
  }

  async #write<One extends Outgoing>(batch: readonly One[], refused: Map<One, string>): Promise<void> {
    const first = batch[0]!
    // Far beyond the limit, a broker closes the connection instead of refusing the batch.
    const plain = bytesOf(first) <= 8 * BATCH_BYTES_MAX ? [CompressionCodec.NONE] : []
    let why = ''
    for (const compression of batch.length > 1 ? plain : [...plain, ...compressions]) {
      try {
        return await this.#append(batch, compression)
      } catch (error) {
        if (!(error instanceof RefusedError) || !recordFaults.has(error.code)) throw error
        why = error.message
      }
    }
    if (batch.length === 1) return void refused.set(first, why)
    await this.#write(batch.slice(0, batch.length >> 1), refused)
    await this.#write(batch.slice(batch.length >> 1), refused)
  }

  async #append(batch: readonly Outgoing[], compression: CompressionCodec): Promise<void> {
    const place = batch[0]!
    const sender =
      this.#senders.get(place.topic) ?? new BatchSender(this.#session, place.topic, { acks: -1, retryMs: RETRY_MS })
    this.#senders.set(place.topic, sender)
    const producer = await (this.#producer ??= sender.newProducer())
    const baseSequence = this.#sequences.get(partitionText(place)) ?? 0
    const builder = new BatchBuilder()
    for (const { record } of batch) builder.add(record)
    await sender.sendUntilTaken(place.partition, builder.build({ compression, ...producer, baseSequence }))
    this.#sequences.set(partitionText(place), (baseSequence + batch.length) % 2 ** 31)
  }
}

const bytesOf = ({ record: { key, value, headers = [] } }: Outgoing): number =>
  headers.reduce(
    (sum, header) => sum + header.key.length + (header.value?.length ?? 0),
    (key?.length ?? 0) + (value?.length ?? 0)
  )

function batchesOf<One extends Outgoing>(all: readonly One[]): One[][] {
  const batches: One[][] = []
  let bytes = Infinity
  for (const one of all) {
    bytes += bytesOf(one)
    if (bytes > BATCH_BYTES_MAX) {
      batches.push([])
      bytes = bytesOf(one)
    }
    batches.at(-1)!.push(one)
  }
  return batches
}
