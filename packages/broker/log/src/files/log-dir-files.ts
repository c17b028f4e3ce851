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
  /** The disks themselves. */
  readonly fileSystem: FileSystem
  /** `log.dirs` */
  readonly directories: readonly string[]
  /** Operations on the files of one log dir that are under way at the same time. */
  readonly fileOperationsMax: number
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** The file system through which all work on logs goes. */
export interface LogDirFiles {
  readonly fileSystem: FileSystem
  /** Knows which log dirs are offline. */
  readonly watch: LogDirWatch
  /** Repeats operations that fail for lack of space, memory or descriptors, as long as it is told to. */
  readonly retry: ShortageRetry
  /** The log dir that a path is in; undefined = none. */
  readonly dirOf: (path: string) => string | undefined
  /**
   * Folders of logs in which no operation waits for room: their work is repeated as a whole, and others may use the log
   * in between, such as retention, which makes room.
   */
  readonly impatient: Set<string>
}

/** There is no room on the disk, or none for this user. */
export const NO_SPACE_CODES: readonly TransientErrorCode[] = ['ENOSPC', 'EDQUOT']

/**
 * Puts the layers between the logs and their disks. An operation passes them from the last to the first:
 *
 * 1. `boundedFiles`, next to the disk, limits the concurrent operations of each log dir.
 * 2. `LogDirWatch` takes a log dir offline when a write fails because of its disk.
 * 3. `retriedFiles` repeats an operation that failed for lack of space, memory or descriptors.
 *
 * The files of segments and indexes are also kept open by a `FilePool`, above these layers. Checkpoints and the journal
 * are not.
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

/** Finds the log dir that a path is in. */
export function logDirFinder(dirs: readonly string[]): LogDirFiles['dirOf'] {
  // The longest path first: a log dir may lie within another.
  const prefixes = dirs
    .map((dir) => ({ dir, prefix: dir.endsWith('/') ? dir : `${dir}/` }))
    .sort((left, right) => right.prefix.length - left.prefix.length)
  return (path) => prefixes.find(({ dir, prefix }) => path === dir || path.startsWith(prefix))?.dir
}

/** Operations that make records durable. There may be any number of others: thousands of logs are created, read or deleted at once. */
const RECORD_WRITES: ReadonlySet<FileOperation['kind']> = new Set(['write', 'sync', 'truncate'])

/** Operations that are reserved for these, however many others wait. */
const RESERVED_FOR_RECORDS = 2

/**
 * Limits the concurrent operations of each log dir. A hanging disk must not take all threads of Node's pool, and with them
 * the other disks. Operations that make records durable do not wait for the others.
 */
export function boundedFiles(inner: FileSystem, dirOf: LogDirFiles['dirOf'], operationsMax: number): FileSystem {
  const all = new KeyedSemaphore<string>(operationsMax)
  const others = new KeyedSemaphore<string>(Math.max(1, operationsMax - RESERVED_FOR_RECORDS))
  return wrapFileSystem(inner, ({ kind, path }, work) => {
    const dir = dirOf(path)
    if (dir === undefined) return work()
    if (RECORD_WRITES.has(kind)) return all.of(dir).run(work)
    return others.of(dir).run(() => all.of(dir).run(work))
  })
}

/**
 * After these errors a sync may have dropped the data, and would succeed when repeated: the data must be written again
 * first.
 */
const LOSSY_SYNC_CODES: ReadonlySet<TransientErrorCode> = new Set(['ENOSPC', 'EDQUOT', 'ENOMEM'])

/**
 * Repeats operations that fail because something is short, until they succeed. All of them can be repeated, since
 * positions are absolute. `mayWait`: whether an operation on a path may wait for room.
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
  // After close the descriptor is free, whatever the result, and may belong to another file.
  const files = wrapFileSystem(inner, ({ kind, path }, work) =>
    kind === 'close' ? work() : run(path, work, kind === 'sync')
  )
  // A sync of a folder drops no data.
  return { ...files, syncDirectory: (path) => run(path, () => inner.syncDirectory(path), false) }
}
