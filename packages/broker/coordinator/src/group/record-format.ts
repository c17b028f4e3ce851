import { decodeVersioned, encodeVersioned, type Reader, type Writer } from '@gregor/protocol'

export interface ValueFormat<Value> {
  encode(value: Value): Buffer
  /** Throws if the bytes are invalid. */
  decode(bytes: Buffer): Value
}

/** How one type of record is stored in __consumer_offsets. */
export interface RecordFormat<Field extends string, Value> {
  /** The int16 that starts the key. */
  readonly keyType: number
  /** The record's string fields that follow it. */
  readonly key: readonly Field[]
  readonly value: ValueFormat<Value>
}

/** A format for each type in a union of records. */
export type RecordFormats<Records extends { readonly type: string; readonly value: unknown }> = {
  readonly [Record in Records as Record['type']]: RecordFormat<
    Exclude<keyof Record & string, 'type' | 'value'>,
    NonNullable<Record['value']>
  >
}

/** A value that is one of Kafka's messages. It is read in any version. */
export const message = <Input, Message>(
  encode: (writer: Writer, message: Input, version: number) => void,
  decode: (reader: Reader, version: number) => Message,
  version = 0
) => ({
  encode: (value: Input): Buffer => encodeVersioned(encode, value, { version }),
  decode: (bytes: Buffer): Message => decodeVersioned(decode, bytes)
})

/** A value that has another shape in memory than in its message. */
export const converted = <Value, Input, Message>(
  stored: { encode(value: Input): Buffer; decode(bytes: Buffer): Message },
  toMessage: (value: Value) => NoInfer<Input>,
  fromMessage: (message: Message) => Value
): ValueFormat<Value> => ({
  encode: (value) => stored.encode(toMessage(value)),
  decode: (bytes) => fromMessage(stored.decode(bytes))
})
