/** Threads for file operations of each log dir. */
const THREADS_OF_DIR = 8
/** Threads for the metadata log, DNS lookups and compression. */
const THREADS_BESIDE = 8
const THREADS_BY_DEFAULT = 4

/**
 * One pool of threads does all work on files, with four threads by default: a hung disk would soon occupy all of them, and
 * block the other disks and the metadata log. libuv reads the size when the pool is first used; a later change has no effect.
 */
export function sizeThreadPool(logDirs: number): void {
  process.env['UV_THREADPOOL_SIZE'] ??= String(THREADS_BESIDE + logDirs * THREADS_OF_DIR)
}

/** How many file operations of one log dir may be in flight, so that all log dirs together leave threads for others. */
export function fileOperationsMax(logDirs: number): number {
  const threads = Number(process.env['UV_THREADPOOL_SIZE'] ?? THREADS_BY_DEFAULT)
  const beside = Math.min(THREADS_BESIDE, Math.ceil(threads / 4))
  return Math.max(1, Math.min(THREADS_OF_DIR, Math.floor((threads - beside) / logDirs)))
}
