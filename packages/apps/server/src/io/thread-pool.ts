/** Threads for file operations, per log directory. */
const THREADS_OF_DIR = 8
/** Threads for the metadata log, DNS lookups and compression. */
const THREADS_BESIDE = 8
const THREADS_BY_DEFAULT = 4

/**
 * All file operations share one thread pool, which has four threads by default. A hung disk would soon occupy every
 * thread, blocking the other disks and the metadata log. libuv reads the pool size on first use, so later changes have
 * no effect.
 */
export function sizeThreadPool(logDirs: number): void {
  process.env['UV_THREADPOOL_SIZE'] ??= String(THREADS_BESIDE + logDirs * THREADS_OF_DIR)
}

/** Limits the in-flight file operations per log directory, so that some threads remain free for other work. */
export function fileOperationsMax(logDirs: number): number {
  const threads = Number(process.env['UV_THREADPOOL_SIZE'] ?? THREADS_BY_DEFAULT)
  const beside = Math.min(THREADS_BESIDE, Math.ceil(threads / 4))
  return Math.max(1, Math.min(THREADS_OF_DIR, Math.floor((threads - beside) / logDirs)))
}
