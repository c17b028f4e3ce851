import { constants } from 'node:zlib'

/**
 * Options that make node:zlib write up to `bytesMax` bytes into a single buffer. By default, it collects chunks and then
 * joins them, which takes twice the memory. The spare byte keeps it from allocating a second chunk.
 */
export const oneBuffer = (bytesMax: number): { maxOutputLength: number; chunkSize: number } => ({
  maxOutputLength: Math.max(bytesMax, 1),
  chunkSize: Math.max(bytesMax + 1, constants.Z_MIN_CHUNK)
})

/** What node:zlib returns with the option `info`. */
export interface ZlibOutput {
  readonly buffer: Buffer
  readonly engine: { readonly bytesWritten: number; _outBuffer?: Buffer | undefined }
}

/**
 * Only a full garbage collection frees an engine, and a private field of the engine keeps the output alive until then.
 * Clearing that field lets the output die young. If Node renames the field, only that saving is lost.
 */
export function takeOutput({ buffer, engine }: ZlibOutput): Buffer {
  // oxlint-disable-next-line no-underscore-dangle -- Node's name
  engine._outBuffer = undefined
  return buffer
}
