import type { PreparedMessage } from '../wire/codec.ts'
import { WireWriter } from '../wire/wire-writer.ts'

/**
 * What grpc-js is given as a Buffer. It copies the message behind its frame header, and uses only the length and `copy` of the
 * Buffer. A prepared message can therefore take its place and be written straight into the frame. This saves the sender a copy.
 * The tests of the streams fail if grpc-js uses more of the Buffer.
 */
export function asPayload({ length, write }: PreparedMessage): Buffer {
  const copy = (target: Buffer, offset: number): number => {
    write(new WireWriter(target, offset))
    return length
  }
  return { length, byteLength: length, copy } as unknown as Buffer
}

/**
 * The serializer for client and server: the streams encode and decode themselves, because they need sizes and handle the
 * errors.
 */
export const asIs = (bytes: Buffer): Buffer => bytes
