const UNFREED_BYTES_MAX = 8 << 20

let unfreedBytes = 0

/**
 * The binding frees the native memory of a result only when its handle is garbage-collected, and V8 does not know how
 * much native memory a handle holds. The heap is small, so it is cheap to force a collection after every few large
 * results.
 */
export function noteResult(bytes: number): void {
  unfreedBytes += bytes
  if (unfreedBytes < UNFREED_BYTES_MAX) return
  unfreedBytes = 0
  setImmediate(() => globalThis.gc?.())
}
