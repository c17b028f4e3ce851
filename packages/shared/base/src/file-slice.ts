import type { FileHandle } from './ports.ts'

/** For smaller slices, the extra system calls cost more than copying the data would. */
export const SLICE_BYTES_MIN = 128 * 1024
export const SLICE_BYTES_MAX = 8 * 1024 * 1024

/** A file range that is part of a response. The kernel can send the range without copying it (ADR 0025). */
export interface FileSlice {
  readonly position: number
  readonly length: number
  /** Runs `work` on the open file. Rejects if the file has been replaced, truncated or deleted in the meantime. */
  use<Value>(work: (file: FileHandle) => Promise<Value>): Promise<Value>
}

const slices = new WeakMap<Uint8Array, FileSlice>()
/** The buffer behind all placeholders. It is never read or written, so it occupies no physical memory. */
let unused: Buffer | undefined

/**
 * Returns a placeholder buffer with the same length as the slice. Encoders, quotas and metrics can treat it like any
 * other records. Its content is meaningless, so the socket must call `sliceOf` and send the slice instead.
 */
export function placeholderFor(slice: FileSlice): Buffer {
  const placeholder = (unused ??= Buffer.alloc(SLICE_BYTES_MAX)).subarray(0, slice.length)
  slices.set(placeholder, slice)
  return placeholder
}

export const sliceOf = (chunk: Uint8Array): FileSlice | undefined =>
  chunk.length < SLICE_BYTES_MIN ? undefined : slices.get(chunk)
