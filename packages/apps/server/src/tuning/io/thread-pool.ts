/** Threads for file operations, per log directory. */
export const THREADS_PER_DIR = 8
/** Threads for the metadata log, DNS lookups and compression. */
export const RESERVED_THREADS = 8
const DEFAULT_THREADS = 4

/**
 * All file operations share one thread pool, which has four threads by default. A hung disk would soon occupy all of
 * them and block the other disks and the metadata log. Call this early, because libuv reads the size only on first use.
 */
export function sizeThreadPool(logDirs: number): void {
  process.env['UV_THREADPOOL_SIZE'] ??= String(RESERVED_THREADS + logDirs * THREADS_PER_DIR)
}

/** Limits the in-flight file operations per log directory, so that some threads remain free for other work. */
export function fileOperationsMax(logDirs: number): number {
  const threads = Number(process.env['UV_THREADPOOL_SIZE'] ?? DEFAULT_THREADS)
  const reserved = Math.min(RESERVED_THREADS, Math.ceil(threads / 4))
  return Math.max(1, Math.min(THREADS_PER_DIR, Math.floor((threads - reserved) / logDirs)))
}
