/** Node 20 has resizable buffers, but the ES2023 type declarations do not. */
const ResizableBuffer = ArrayBuffer as new (bytes: number, options: { maxByteLength: number }) => ArrayBuffer

/**
 * Allocates ordinary pages for direct I/O without `node:ffi`. V8 gives a resizable buffer its own memory mapping, which
 * starts at a page boundary and is not inherited by child processes. Returns undefined if the mapping fails.
 */
export function allocateAlignedPages(bytes: number): Uint8Array | undefined {
  try {
    return new Uint8Array(new ResizableBuffer(bytes, { maxByteLength: bytes }))
  } catch {
    return undefined
  }
}
