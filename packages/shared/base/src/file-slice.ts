import type { FileHandle } from './ports.ts'

/** Smaller slices cost more in system calls than they save in copies. */
export const SLICE_BYTES_MIN = 128 * 1024
export const SLICE_BYTES_MAX = 8 * 1024 * 1024

/** A range of a file that a response refers to, so that the kernel can send it without a copy (ADR 0025). */
export interface FileSlice {
  readonly position: number
  readonly length: number
  /** Runs `work` on the open file. Rejects if the file has been replaced, truncated or deleted in the meantime. */
  use<Value>(work: (file: FileHandle) => Promise<Value>): Promise<Value>
}

const slices = new WeakMap<Uint8Array, FileSlice>()
/** These bytes are never read or written, so they occupy no physical memory. */
let unused: Buffer | undefined

/**
 * Returns a buffer of the slice's length, which encoders, quotas and metrics can handle like any other records. Its
 * content is meaningless. The socket must replace it by using `sliceOf`.
 */
export function placeholderFor(slice: FileSlice): Buffer {
  const placeholder = (unused ??= Buffer.alloc(SLICE_BYTES_MAX)).subarray(0, slice.length)
  slices.set(placeholder, slice)
  return placeholder
}

export const sliceOf = (chunk: Uint8Array): FileSlice | undefined =>
  chunk.length < SLICE_BYTES_MIN ? undefined : slices.get(chunk)
