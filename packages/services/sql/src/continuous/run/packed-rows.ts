import type { Database } from '../../engine/database.ts'

const COMMA = 0x2c
const ZERO = 0x30

export interface PackedRow {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  /** The value in the output's format, if it has already been encoded. */
  readonly stored?: Uint8Array
  /** In `timestamp` and `partition`, -1 means NULL. */
  readonly timestamp: number
  readonly partition: number
}

/**
 * Rows that are packed into one buffer. Reading a string from DuckDB costs more than computing it, so DuckDB
 * concatenates all rows. Each row has four decimal numbers, each followed by a comma, and then its key and value.
 */
export class PackedRows {
  static readonly none = new PackedRows(new Uint8Array(0), 0, 0)
  readonly count: number
  /** The size of the largest row's key and value. */
  readonly bytesMax: number
  readonly #bytes: Uint8Array
  #unpacked: readonly PackedRow[] = []

  private constructor(bytes: Uint8Array, count: number, bytesMax: number) {
    // Creating subarrays is faster on a plain Uint8Array than on a Buffer.
    this.#bytes = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
    this.count = count
    this.bytesMax = bytesMax
  }

  /** `select` returns the key and the value as VARCHAR, then the timestamp and the partition, which are not negative. */
  static async read(database: Database, select: string): Promise<PackedRows> {
    const rows = await database.rows<[Uint8Array | null, bigint, bigint | null]>(
      `SELECT encode(string_agg(concat(strlen(k), ',', strlen(v), ',', t, ',', p, ',', k, v), '')), count(*),
         max(coalesce(strlen(k), 0) + coalesce(strlen(v), 0)) FROM (${select}) AS packed(k, v, t, p)`
    )
    const [bytes, count, bytesMax] = rows[0]!
    return bytes === null ? PackedRows.none : new PackedRows(bytes, Number(count), Number(bytesMax))
  }

  /** Holds rows that were changed after they were read. */
  static of(rows: readonly PackedRow[]): PackedRows {
    const bytesMax = rows.reduce((most, { key, value }) => Math.max(most, (key?.length ?? 0) + (value?.length ?? 0)), 0)
    const result = new PackedRows(new Uint8Array(0), rows.length, bytesMax)
    result.#unpacked = rows
    return result
  }

  forEach(visit: (row: PackedRow) => void): void {
    for (const row of this.#unpacked) visit(row)
    const bytes = this.#bytes
    let at = 0
    const readNumber = (): number => {
      let value = bytes[at] === COMMA ? -1 : 0
      for (let byte; (byte = bytes[at++]!) !== COMMA;) value = value * 10 + (byte - ZERO)
      return value
    }
    while (at < bytes.length) {
      const keyBytes = readNumber()
      const valueBytes = readNumber()
      const timestamp = readNumber()
      const partition = readNumber()
      const key = keyBytes < 0 ? null : bytes.subarray(at, (at += keyBytes))
      const value = valueBytes < 0 ? null : bytes.subarray(at, (at += valueBytes))
      visit({ key, value, timestamp, partition })
    }
  }
}

export const textOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()
