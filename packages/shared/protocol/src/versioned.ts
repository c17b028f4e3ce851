import { Reader } from './wire/reader.ts'
import { Writer } from './wire/writer.ts'

/**
 * Encodes a standalone message that is stored in a record or in a bytes field of a request. The message starts with an
 * int16, which is normally its version. In keys of __consumer_offsets and __transaction_state, the int16 is the record
 * type.
 */
export function encodeVersioned<Input>(
  encode: (writer: Writer, message: Input, version: number) => void,
  message: Input,
  options: { readonly version: number; readonly prefix?: number }
): Buffer {
  const writer = new Writer(128)
  writer.int16(options.prefix ?? options.version)
  encode(writer, message, options.version)
  return writer.toBuffer()
}

/** Returns the leading int16. Throws a ProtocolError if the data is too short. */
export const versionedPrefix = (data: Buffer): number => new Reader(data).int16()

/**
 * Decodes the output of encodeVersioned. If `version` is not given, the version is read from the prefix. Versions above
 * `versionMax` are decoded as `versionMax`. This is safe because the consumer protocol only adds fields at the end.
 */
export function decodeVersioned<Message>(
  decode: (reader: Reader, version: number) => Message,
  data: Buffer,
  options: { readonly version?: number; readonly versionMax?: number } = {}
): Message {
  const reader = new Reader(data)
  const prefix = reader.int16()
  const version = options.version ?? prefix
  return decode(reader, Math.min(version, options.versionMax ?? version))
}
