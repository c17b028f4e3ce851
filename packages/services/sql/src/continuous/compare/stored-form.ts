import type { QueryConfig } from '../query-config.ts'
import { textOf } from '../run/packed-rows.ts'

/** How the JSON of a row is stored as the value of a record. */
export interface StoredForm {
  /** Whether a value is the JSON itself. */
  readonly isPlain: boolean
  readonly encode: (json: Uint8Array) => Uint8Array
  /** Returns a JSON object with the row's columns, or undefined if the value does not have this form. */
  readonly decode: (value: Uint8Array) => string | undefined
}

export function storedFormOf({ schemaId }: Pick<QueryConfig['output'], 'schemaId'>): StoredForm {
  if (schemaId === undefined) return { isPlain: true, encode: (json) => json, decode: textOf }
  const frame = Buffer.alloc(5)
  frame.writeInt32BE(schemaId, 1)
  return {
    isPlain: false,
    encode: (json) => Buffer.concat([frame, json]),
    decode: (value) => (frame.equals(value.subarray(0, 5)) ? textOf(value.subarray(5)) : undefined)
  }
}
