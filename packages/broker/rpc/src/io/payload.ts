import type { PreparedMessage } from '../wire/codec.ts'
import { WireWriter } from '../wire/wire-writer.ts'

/**
 * Returns an object that grpc-js accepts in place of a Buffer. grpc-js uses only the Buffer's `length` and `copy`. It
 * calls `copy` to place the message after the frame header, so a prepared message can be written directly into the
 * frame. This saves the sender a copy. The stream tests fail if grpc-js starts using more of the Buffer API.
 */
export function asPayload({ length, write }: PreparedMessage): Buffer {
  const copy = (target: Buffer, offset: number): number => {
    write(new WireWriter(target, offset))
    return length
  }
  return { length, byteLength: length, copy } as unknown as Buffer
}

/** A pass-through serializer. Streams do their own encoding and decoding so that they can see sizes and errors. */
export const asIs = (bytes: Buffer): Buffer => bytes
