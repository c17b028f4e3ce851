import { asError, type FileHandle, type FileSystem, transientErrorCode } from '@gregor/base'
import { errorCode, DirectoryLockedError, LogDirOfflineError } from '../errors.ts'
import { type FileOperation, type OperationWrapper, wrapFile, wrapFileSystem } from './wrap-files.ts'

/** These errors affect only one path. For example, deleting a log's directory does not take its log dir offline. */
const NAME_CODES: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR', 'EISDIR', 'EEXIST', 'ENOTEMPTY', 'ENAMETOOLONG'])

/** Errors in these read-only operations never take a log dir offline, because one bad sector is not a disk failure. */
const HARMLESS_KINDS: ReadonlySet<FileOperation['kind']> = new Set(['read', 'look', 'close'])

export function isDiskFailure(error: unknown): boolean {
  return isLastingError(error) && !NAME_CODES.has(errorCode(error)!)
}

/**
 * Whether an error during startup means that the log dir is unusable. A temporary error, such as a full disk, aborts
 * startup instead of making the dir unusable.
 */
export function isUnusable(error: unknown): boolean {
  if (error instanceof DirectoryLockedError) return false
  return error instanceof LogDirOfflineError || isLastingError(error)
}

function isLastingError(error: unknown): boolean {
  return /^E[A-Z0-9]+$/.test(errorCode(error) ?? '') && transientErrorCode(error) === undefined
}

/** Creates the error that stops the process when the broker cannot run without the failed log dir. */
export function fatalFailure(failure: LogDirOfflineError, why: 'metadata' | 'last'): Error {
  const reason = why === 'last' ? 'no log dir is left' : 'it contains the metadata log'
  return new Error(`${failure.message}; ${reason}: repair the disk, or correct log.dirs`, { cause: failure })
}

/**
 * Takes a log dir offline as soon as a write, sync, rename or other change fails with a disk error. Any changes in
 * progress fail too, and later changes are rejected. Nothing is retried, because a disk may drop data after a failed
 * sync and still report success for the next sync. Reads are still allowed.
 */
export class LogDirWatch {
  readonly fileSystem: FileSystem
  /** Called once for each log dir that fails. */
  onFailure: (failure: LogDirOfflineError) => void = () => {}
  readonly #failures = new Map<string, LogDirOfflineError>()
  readonly #dirOf: (path: string) => string | undefined

  constructor(fileSystem: FileSystem, dirOf: (path: string) => string | undefined) {
    this.#dirOf = dirOf
    this.fileSystem = this.#watched(fileSystem)
  }

  /** Returns the reason why a log dir is offline, or undefined if it is online. */
  failureOf(dir: string): LogDirOfflineError | undefined {
    return this.#failures.get(dir)
  }

  /** The log dirs that are offline, in the order in which they failed. */
  get failures(): readonly LogDirOfflineError[] {
    return [...this.#failures.values()]
  }

  fail(dir: string, cause: Error): LogDirOfflineError {
    const known = this.#failures.get(dir)
    if (known !== undefined) return known
    const failure = offlineBy(dir, cause)
    this.#failures.set(dir, failure)
    this.onFailure(failure)
    return failure
  }

  async #change<Value>(dir: string | undefined, work: () => Promise<Value>): Promise<Value> {
    if (dir === undefined) return work()
    this.#refuseOffline(dir)
    try {
      const value = await work()
      this.#refuseOffline(dir)
      return value
    } catch (error) {
      if (isDiskFailure(error)) throw this.fail(dir, asError(error))
      throw error
    }
  }

  #refuseOffline(dir: string): void {
    const failure = this.#failures.get(dir)
    if (failure !== undefined) throw failure
  }

  #watched(inner: FileSystem): FileSystem {
    const wrapper: OperationWrapper = ({ kind, path }, work) =>
      HARMLESS_KINDS.has(kind) ? work() : this.#change(this.#dirOf(path), work)
    return {
      ...wrapFileSystem(inner, wrapper),
      open: async (path, mode) =>
        mode === 'read'
          ? inner.open(path, mode)
          : wrapFile(await this.#opened(this.#dirOf(path), () => inner.open(path, mode)), path, wrapper)
    }
  }

  /** Opens a file. If its dir goes offline in the meantime, closes the file again so that the handle does not leak. */
  async #opened(dir: string | undefined, open: () => Promise<FileHandle>): Promise<FileHandle> {
    let file: FileHandle | undefined
    try {
      return await this.#change(dir, async () => (file = await open()))
    } catch (error) {
      await file?.close().catch(() => undefined)
      throw error
    }
  }
}

const NO_PERMISSION =
  "the broker's user has no write permission: make it the owner of the directory (chown), or start the broker as the owner"

/** Advice for operators about errors that are not hardware failures. */
const HINTS: ReadonlyMap<string | undefined, string> = new Map([
  ['EACCES', NO_PERMISSION],
  ['EPERM', NO_PERMISSION],
  ['EROFS', 'its file system is mounted read-only'],
  ['EEXIST', 'the path exists but is not a directory'],
  ['ENOTDIR', 'a component of the path is not a directory']
])

export function offlineBy(dir: string, cause: Error): LogDirOfflineError {
  return cause instanceof LogDirOfflineError ? cause : new LogDirOfflineError(dir, reasonOf(cause), { cause })
}

function reasonOf(cause: Error): string {
  const hint = HINTS.get(errorCode(cause))
  return hint === undefined ? cause.message : `${hint} (${cause.message})`
}
