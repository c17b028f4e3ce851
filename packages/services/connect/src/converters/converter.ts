import type { Schema, TypedValue, Value } from '@gregor/data'
import type { Header } from '../kit/index.ts'

export type Part = 'key' | 'value'

/**
 * Both methods return a promise only if they have to ask the schema registry. They fail with a RecordError if the data
 * is at fault, and with any other error if the registry is unavailable.
 */
export interface Converter {
  encode(topic: string, schema: Schema | null, value: Value): Uint8Array | null | Promise<Uint8Array | null>
  decode(topic: string, bytes: Uint8Array | null, headers: readonly Header[]): TypedValue | Promise<TypedValue>
}

export const tombstone: TypedValue = { schema: null, value: null }
