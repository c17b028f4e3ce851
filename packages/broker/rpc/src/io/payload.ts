import type { PreparedMessage } from '../wire/codec.ts'
import { WireWriter } from '../wire/wire-writer.ts'

/**
 * Returns an object that grpc-js accepts in place of a Buffer. grpc-js copies the message after its frame header, and
 * uses only the Buffer's length and `copy`. A prepared message can therefore be written straight into the frame, which
 * saves the sender a copy. The stream tests fail if grpc-js starts using more of the Buffer.
 */
export function asPayload({ length, write }: PreparedMessage): Buffer {
  const copy = (target: Buffer, offset: number): number => {
    write(new WireWriter(target, offset))
    return length
  }
  return { length, byteLength: length, copy } as unknown as Buffer
}

/** A pass-through serializer. Streams encode and decode messages themselves, to get the sizes and handle errors. */
export const asIs = (bytes: Buffer): Buffer => bytes
