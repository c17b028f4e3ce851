import type { PreparedMessage } from '../wire/codec.ts'
import { WireWriter } from '../wire/wire-writer.ts'

/**
 * Returns an object that grpc-js accepts in place of a Buffer. grpc-js uses only the Buffer's length and `copy`, which
 * it calls to place the message behind the frame header. A prepared message can therefore be written straight into the
 * frame, which saves the sender a copy. The stream tests fail if grpc-js starts using more of the Buffer API.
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
