import { invariant } from '@gregor/base'
import type { Reader } from 'protobufjs/minimal.js'
import { createReader } from './wire-reader.ts'
import { WireWriter } from './wire-writer.ts'

/** Encodes and decodes one message type. `Input` may omit fields that have their protobuf default value. */
export interface Codec<Message, Input> {
  readonly encode: (message: Input) => Buffer
  /** Decoded `bytes` fields are views of the input buffer. Throws an Error if the input is malformed. */
  readonly decode: (bytes: Uint8Array) => Message
  /** Computes the size of `message` now, so that it can later be written directly to its destination. */
  readonly prepare: (message: Input) => PreparedMessage
}

/** A message whose size has been computed. The message must not change until it has been written. */
export interface PreparedMessage {
  readonly length: number
  readonly write: (writer: WireWriter) => void
}

interface CodecParts<Message, Input> {
  readonly size: (message: Input) => number
  readonly write: (message: Input, writer: WireWriter) => void
  readonly read: (reader: Reader, end: number) => Message
}

export function codec<Message, Input>({ size, write, read }: CodecParts<Message, Input>): Codec<Message, Input> {
  const prepare = (message: Input): PreparedMessage => {
    const length = size(message)
    const writeTo = (writer: WireWriter): void => {
      const offset = writer.position
      write(message, writer)
      invariant(writer.position === offset + length, 'a message was changed after it was sent', { length })
    }
    return { length, write: writeTo }
  }
  return {
    prepare,
    encode: (message) => {
      const prepared = prepare(message)
      const buffer = Buffer.allocUnsafe(prepared.length)
      prepared.write(new WireWriter(buffer))
      return buffer
    },
    decode: (bytes) => read(createReader(bytes), bytes.length)
  }
}
