import { isUtf8 } from 'node:buffer'
import type { Result } from '@gregor/base'
import type { SkimmedRecord } from '@gregor/protocol'
import { escapedKeyColumn, keyColumnOf, type TableDefinition } from '../table.ts'
import { BACKSLASH, QUOTE } from './json-cursor.ts'
import { setPrintable } from './printable.ts'
import type { Decoded } from './schema-decoder.ts'
import { TypedKeys } from './typed-keys.ts'
import { StringVector, Vector } from './vector.ts'

/** Fills the columns that come from a record's key. */
export class KeyReader {
  /** By the names of the columns. A column that is not decoded has no vector. */
  readonly vectors: Readonly<Record<string, Vector | undefined>>
  readonly #texts: StringVector | undefined
  readonly #isEscaped: Vector | undefined
  readonly #typed: TypedKeys | undefined

  constructor(table: TableDefinition, isDecoded: (column: string) => boolean) {
    const { keyType = 'VARCHAR' } = table
    this.#texts = isDecoded('_key') ? new StringVector() : undefined
    this.#isEscaped = isDecoded(escapedKeyColumn.name) ? new Vector(1) : undefined
    this.#typed = keyType !== 'VARCHAR' && isDecoded(keyColumnOf(table)) ? new TypedKeys(keyType) : undefined
    this.vectors = { [keyColumnOf(table)]: this.#typed, _key: this.#texts, [escapedKeyColumn.name]: this.#isEscaped }
  }

  /** Returns what is wrong with the key, if anything. */
  read(
    row: number,
    bytes: Buffer,
    { keyStart, keyBytes }: SkimmedRecord,
    decoded?: Result<Decoded, string>
  ): string | undefined {
    if (keyBytes < 0) return undefined
    const texts = this.#texts
    if (texts !== undefined && decoded?.ok === true) this.#setJson(texts, row, decoded.value.json!)
    else if (texts !== undefined && setPrintable(texts, row, bytes, keyStart, keyStart + keyBytes)) {
      this.#isEscaped?.data.setUint8(row, 1)
      this.#isEscaped?.setValid(row)
    }
    return this.#typed?.setKey(row, bytes.subarray(keyStart, keyStart + keyBytes))
  }

  setNull(row: number): void {
    for (const vector of Object.values(this.vectors)) vector?.setNull(row)
  }

  #setJson(texts: StringVector, row: number, json: Buffer): void {
    const isQuoted = json.length > 1 && json[0] === QUOTE && json.at(-1) === QUOTE
    if (isQuoted && !json.includes(BACKSLASH)) return void setPrintable(texts, row, json, 1, json.length - 1)
    const text = isQuoted ? stringIn(json) : undefined
    if (text === undefined) setPrintable(texts, row, json, 0, json.length)
    else texts.setText(row, text)
  }
}

/** Returns undefined for invalid JSON, which is possible because a key with a JSON Schema is not validated. */
function stringIn(quoted: Buffer): string | undefined {
  try {
    return isUtf8(quoted) ? (JSON.parse(quoted.toString()) as string) : undefined
  } catch {
    return undefined
  }
}
