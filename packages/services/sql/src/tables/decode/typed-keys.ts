import type { KeyType } from '../table.ts'
import { Vector } from './vector.ts'

const UUID_BYTES = 16
const UUID_TEXT = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
const widths = { INTEGER: 4, BIGINT: 8, DOUBLE: 8, UUID: UUID_BYTES }

/** Reads keys as Kafka's serializers write them: numbers in big-endian order, and a UUID as text or as its 16 bytes. */
export class TypedKeys extends Vector {
  readonly #type: Exclude<KeyType, 'VARCHAR'>

  constructor(type: Exclude<KeyType, 'VARCHAR'>) {
    super(widths[type])
    this.#type = type
  }

  /** Returns what is wrong with the key, if anything. */
  setKey(row: number, written: Buffer): string | undefined {
    const isUuid = this.#type === 'UUID'
    const text = isUuid ? written.toString('latin1') : ''
    const key = UUID_TEXT.test(text) ? Buffer.from(text.replaceAll('-', ''), 'hex') : written
    const { width } = this
    if (key.length !== width)
      return isUuid ? 'the key is not a UUID' : `the key has ${key.length} bytes, but a ${this.#type} key has ${width}`
    for (let at = 0; at < width; at++) this.data.setUint8(row * width + at, key[width - 1 - at]!)
    // DuckDB stores a UUID as a signed integer with the first bit flipped, so that it sorts like its text.
    if (isUuid) this.data.setUint8((row + 1) * width - 1, key[0]! ^ 0x80)
    this.setValid(row)
    return undefined
  }
}
