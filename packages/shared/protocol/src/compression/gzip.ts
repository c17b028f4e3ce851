import { gunzipSync, gzipSync } from 'node:zlib'
import { corrupt, isBeyondOutputMax, tooLarge } from './faults.ts'

/** `level` is 1 to 9, or -1 for zlib's default. */
export const gzipCompress = (data: Uint8Array, level = -1): Buffer => gzipSync(data, { level })

export function gzipDecompress(data: Uint8Array, bytesMax: number): Buffer {
  try {
    return gunzipSync(data, { maxOutputLength: Math.max(bytesMax, 1) })
  } catch (cause) {
    if (isBeyondOutputMax(cause)) throw tooLarge('gzip', bytesMax)
    throw corrupt('gzip', 'cannot be decompressed', cause)
  }
}
