const UNFREED_BYTES_MAX = 8 << 20

let unfreedBytes = 0

/**
 * The binding frees the native memory of a result only when its handle is garbage-collected, and V8 does not know that
 * memory's size. The heap is small, so a collection after every few large results costs little.
 */
export function noteResult(bytes: number): void {
  unfreedBytes += bytes
  if (unfreedBytes < UNFREED_BYTES_MAX) return
  unfreedBytes = 0
  setImmediate(() => globalThis.gc?.())
}
