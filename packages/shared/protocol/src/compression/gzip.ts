import { gunzipSync, gzipSync, inflateRawSync } from 'node:zlib'
import { asError } from '@gregor/base'
import { crc32 } from '@node-rs/crc32'
import { corrupt, isBeyondOutputMax, tooLarge } from './faults.ts'
import { oneBuffer, takeOutput, type ZlibOutput } from './zlib-output.ts'

/** The start of a member (RFC 1952) without optional header fields: the magic number, the method and the flags. */
const PLAIN_START = 0x1f8b_0800
const HEADER_BYTES = 10
/** The CRC-32 and the size of the content. */
const TRAILER_BYTES = 8

/** `level` is 1 to 9, or -1 for zlib's default. */
export const gzipCompress = (data: Uint8Array, level = -1): Buffer => gzipSync(data, { level })

export function gzipDecompress(data: Uint8Array, bytesMax: number): Buffer {
  try {
    return gunzipSync(data, { maxOutputLength: Math.max(bytesMax, 1) })
  } catch (cause) {
    if (isBeyondOutputMax(cause)) throw tooLarge('gzip', bytesMax)
    throw corrupt('gzip', asError(cause).message, cause)
  }
}

/**
 * Returns undefined unless the data is exactly one intact member. librdkafka reads only the first member, whereas
 * `gunzipSync` joins all members and does not say how many there were.
 */
export function gzipDecompressStrictly(data: Buffer, bytesMax: number): Buffer | undefined {
  const trailerAt = data.length - TRAILER_BYTES
  if (trailerAt < HEADER_BYTES || data.readUInt32BE(0) !== PLAIN_START) return undefined
  const declared = data.readUInt32LE(trailerAt + 4)
  const deflated = data.subarray(HEADER_BYTES, trailerAt)
  try {
    const options = { ...oneBuffer(Math.min(declared, bytesMax)), info: true }
    const output = inflateRawSync(deflated, options) as unknown as ZlibOutput
    const buffer = takeOutput(output)
    const isWhole = output.engine.bytesWritten === deflated.length && buffer.length === declared
    return isWhole && crc32(buffer) === data.readUInt32LE(trailerAt) ? buffer : undefined
  } catch (cause) {
    if (isBeyondOutputMax(cause) && declared > bytesMax) throw tooLarge('gzip', bytesMax)
    return undefined
  }
}
