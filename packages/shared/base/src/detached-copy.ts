/**
 * Copies bytes that will be kept for a long time. A slice would keep the entire request or read buffer in memory, and
 * `Buffer.from` would keep a slab of Node's buffer pool, which is 64 KiB on Node 26.
 */
export function detachedCopy(bytes: Uint8Array): Buffer {
  const copy = Buffer.alloc(bytes.length)
  copy.set(bytes)
  return copy
}
