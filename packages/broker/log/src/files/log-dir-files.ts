import { dirname } from 'node:path'
import {
  type Clock,
  type FileSystem,
  KeyedSemaphore,
  type Logger,
  type TransientErrorCode,
  type Scheduler,
  ShortageRetry
} from '@gregor/base'
import { JOURNAL_SUFFIX } from '../layout.ts'
import { LogDirWatch } from './log-dir-watch.ts'
import { type FileOperation, wrapFileSystem } from './wrap-files.ts'

export interface LogDirFilesOptions {
  readonly fileSystem: FileSystem
  /** `log.dirs` */
  readonly directories: readonly string[]
  /** Maximum number of concurrent file operations per log dir. */
  readonly fileOperationsMax: number
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

export interface LogDirFiles {
  readonly fileSystem: FileSystem
  readonly watch: LogDirWatch
  /** Retries operations that fail for lack of disk space, memory or file descriptors, up to a deadline. */
  readonly retry: ShortageRetry
  readonly dirOf: (path: string) => string | undefined
  /**
   * The files and partition directories for which operations fail instead of waiting for disk space. After such a
   * failure, the caller retries its entire task. Between attempts, other tasks can use the log, so retention gets a
   * chance to free space.
   */
  readonly impatient: Set<string>
}

/** The disk is full, or the user's quota is exhausted. */
export const NO_SPACE_CODES: readonly TransientErrorCode[] = ['ENOSPC', 'EDQUOT']

/**
 * Builds the layers between the logs and their disks. An operation passes through them in the reverse order of this
 * list:
 *
 * 1. `boundedFiles`, closest to the disk, limits the concurrent operations of each log dir.
 * 2. `LogDirWatch` takes a log dir offline when a write fails with a disk error.
 * 3. `retriedFiles` retries an operation that failed for lack of space, memory or descriptors.
 *
 * Above these layers, a `FilePool` keeps segment and index files open. Checkpoints and the journal do not use the pool.
 */
export function layerLogDirFiles(options: LogDirFilesOptions): LogDirFiles {
  const dirOf = logDirFinder(options.directories)
  const watch = new LogDirWatch(boundedFiles(options.fileSystem, dirOf, options.fileOperationsMax), dirOf)
  const retry = new ShortageRetry(options)
  const impatient = new Set<string>()
  const mayWait = (path: string): boolean =>
    !impatient.has(path) && !impatient.has(dirname(path)) && !path.endsWith(JOURNAL_SUFFIX)
  const fileSystem = retriedFiles(watch.fileSystem, { retry, dirOf, mayWait })
  return { fileSystem, watch, retry, dirOf, impatient }
}

export function logDirFinder(dirs: readonly string[]): LogDirFiles['dirOf'] {
  // Try the longest path first, because log dirs may be nested.
  const prefixes = dirs
    .map((dir) => ({ dir, prefix: dir.endsWith('/') ? dir : `${dir}/` }))
    .sort((left, right) => right.prefix.length - left.prefix.length)
  return (path) => prefixes.find(({ dir, prefix }) => path === dir || path.startsWith(prefix))?.dir
}

/** The operations that make records durable. They get reserved slots so that other operations cannot delay them. */
const RECORD_WRITES: ReadonlySet<FileOperation['kind']> = new Set(['write', 'sync', 'truncate'])

/** The number of slots that are reserved for `RECORD_WRITES`, no matter how many other operations are waiting. */
const RESERVED_FOR_RECORDS = 2

/**
 * Limits the concurrent operations of each log dir, so that a hanging disk cannot occupy Node's entire thread pool and
 * stall the other disks. Operations that make records durable do not queue behind other operations.
 */
export function boundedFiles(inner: FileSystem, dirOf: LogDirFiles['dirOf'], operationsMax: number): FileSystem {
  const all = new KeyedSemaphore<string>(operationsMax)
  const others = new KeyedSemaphore<string>(Math.max(1, operationsMax - RESERVED_FOR_RECORDS))
  return wrapFileSystem(inner, ({ kind, path }, work) => {
    const dir = dirOf(path)
    if (dir === undefined) return work()
    if (RECORD_WRITES.has(kind)) return all.of(dir).runNow(work)
    return others.of(dir).run(() => all.of(dir).run(work))
  })
}

/** After these errors, a retried sync may succeed even though data was dropped. The data must be written again. */
const LOSSY_SYNC_CODES: ReadonlySet<TransientErrorCode> = new Set(['ENOSPC', 'EDQUOT', 'ENOMEM'])

/**
 * Keeps retrying operations that fail because of a resource shortage. Every operation is safe to retry, because file
 * positions are absolute. `mayWait` decides whether an operation on a path may wait for disk space.
 */
function retriedFiles(
  inner: FileSystem,
  { retry, dirOf, mayWait }: Pick<LogDirFiles, 'retry' | 'dirOf'> & { readonly mayWait: (path: string) => boolean }
): FileSystem {
  const run = <Value>(path: string, work: () => Promise<Value>, isSync: boolean): Promise<Value> =>
    retry.run(dirOf(path) ?? path, work, (code) => {
      if (isSync && LOSSY_SYNC_CODES.has(code)) return false
      return !NO_SPACE_CODES.includes(code) || mayWait(path)
    })
  // Never retry a close. Even a failed close frees the descriptor, which may then be reused for another file.
  const files = wrapFileSystem(inner, ({ kind, path }, work) =>
    kind === 'close' ? work() : run(path, work, kind === 'sync')
  )
  // A failed directory sync drops no data, so it is safe to retry.
  return { ...files, syncDirectory: (path) => run(path, () => inner.syncDirectory(path), false) }
}
