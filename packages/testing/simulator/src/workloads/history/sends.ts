import { attributesOf, BATCH, CompressionCodec, compressionOf, crcOf, prepareBatch } from '@gregor/protocol'

export type SendKind = 'idempotent' | 'all' | 'one'

/** One batch that a producer sends to one partition, including all retries. */
export interface Send {
  /** The producer's name. It stays the same when the producer's id or epoch changes. */
  readonly producer: string
  /** The number of earlier batches that the producer created for this partition. */
  readonly number: number
  readonly kind: SendKind
  /** The batch as sent, with base offset 0 and leader epoch -1. */
  readonly bytes: Buffer
  readonly recordCount: number
  attempts: number
  /** The number of attempts that may have appended the batch. Attempts that were definitely rejected do not count. */
  possible: number
  ackedAt: number | undefined
  /** The base offsets at which consumers found the batch. */
  readonly places: number[]
}

export type NewSend = Pick<Send, 'producer' | 'number' | 'kind' | 'bytes' | 'recordCount'>

export const describeSend = ({ producer, number, kind, attempts, ackedAt }: Send): string =>
  `batch ${number} of ${producer} (${kind}, ${attempts} attempts, ${ackedAt === undefined ? 'not acknowledged' : `acknowledged at ${ackedAt}`})`

export class Sends {
  readonly #byCrc = new Map<number, Send[]>()
  readonly all: Send[] = []

  add(start: NewSend): Send {
    const send: Send = { ...start, attempts: 0, possible: 0, ackedAt: undefined, places: [] }
    this.all.push(send)
    const crc = crcOf(send.bytes)
    const same = this.#byCrc.get(crc)
    if (same === undefined) this.#byCrc.set(crc, [send])
    else same.push(send)
    return send
  }

  /** Finds the sent batch that matches these bytes, ignoring the base offset, leader epoch and compression. */
  find(batch: Buffer): Send | undefined {
    const plain = unpacked(batch)
    return this.#byCrc.get(crcOf(plain))?.find(({ bytes }) => sameExceptOffset(bytes, plain))
  }
}

const uncompressed = { codec: CompressionCodec.NONE, level: undefined }
const UNPACKED_BYTES_MAX = 1 << 20

/** Restores a batch to its original form by decompressing it. Simulated producers never compress their batches. */
function unpacked(batch: Buffer): Buffer {
  if (compressionOf(attributesOf(batch)) === CompressionCodec.NONE) return batch
  const plain = prepareBatch(
    batch,
    { compression: uncompressed, needsKeys: false, timestamps: undefined },
    UNPACKED_BYTES_MAX
  )
  return plain.ok ? plain.value : batch
}

function sameExceptOffset(sent: Buffer, read: Buffer): boolean {
  if (sent.length !== read.length) return false
  return (
    sent.compare(read, BATCH.MAGIC, read.length, BATCH.MAGIC, sent.length) === 0 &&
    sent.readInt32BE(BATCH.LENGTH) === read.readInt32BE(BATCH.LENGTH)
  )
}
