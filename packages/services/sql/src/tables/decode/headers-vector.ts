import { Reader, readVarint, type SkimmedRecord } from '@gregor/protocol'
import type { VectorData } from '../../engine/chunk.ts'
import { setPrintable } from './printable.ts'
import { StringVector, Vector } from './vector.ts'

/** Collects the column `_headers`. */
export class HeadersVector extends Vector {
  readonly #keys = new StringVector()
  readonly #values = new StringVector()
  #count = 0

  constructor() {
    super(16)
  }

  setHeaders(row: number, bytes: Buffer, record: SkimmedRecord): void {
    const reader = new Reader(bytes, { start: record.valueStart + Math.max(record.valueBytes, 0) })
    const count = readVarint(reader)
    this.setInt64(row * this.width, this.#count)
    this.setInt64(row * this.width + 8, count)
    this.setValid(row)
    for (const end = this.#count + count; this.#count < end; this.#count++) {
      for (const vector of [this.#keys, this.#values]) {
        const length = readVarint(reader)
        vector.reserve(this.#count)
        if (length >= 0) setPrintable(vector, this.#count, bytes, reader.position, (reader.position += length))
      }
    }
  }

  override take(rows: number): VectorData {
    const count = this.#count
    const members = [this.#keys.take(count), this.#values.take(count)]
    this.#count = 0
    return {
      ...super.take(rows),
      elements: { count, validity: members[0]!.validity, data: new ArrayBuffer(0), members }
    }
  }
}
