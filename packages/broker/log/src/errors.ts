import type { Offset } from '@gregor/base'

/** Thrown for a read outside the range from logStartOffset to logEndOffset. Clients get OFFSET_OUT_OF_RANGE. */
export class OffsetOutOfRangeError extends Error {
  override readonly name = 'OffsetOutOfRangeError'
  readonly offset: Offset
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset

  constructor(
    where: string,
    offset: Offset,
    range: { readonly logStartOffset: Offset; readonly logEndOffset: Offset }
  ) {
    super(`offset ${offset} of ${where} is outside ${range.logStartOffset} … ${range.logEndOffset}`)
    this.offset = offset
    this.logStartOffset = range.logStartOffset
    this.logEndOffset = range.logEndOffset
  }
}

/** Thrown for damage that a crash cannot explain. The log is not served until it is re-replicated or repaired. */
export class CorruptLogError extends Error {
  override readonly name = 'CorruptLogError'
}

/** Thrown if a log must be complete, but its directory is missing or it ends before its checkpoint. */
export class IncompleteLogError extends Error {
  override readonly name = 'IncompleteLogError'
  /** The end offset of what is left of the log. */
  readonly logEndOffset: Offset

  constructor(message: string, logEndOffset: Offset) {
    super(message)
    this.logEndOffset = logEndOffset
  }
}

/** Another live process has locked the directory. */
export class DirectoryLockedError extends Error {
  override readonly name = 'DirectoryLockedError'
}

/** The log cannot be used: its disk failed, it was deleted, or the manager was closed. */
export class LogUnusableError extends Error {
  override readonly name: string = 'LogUnusableError'
}

/**
 * The log is, or may be, in a log dir whose disk has failed. The broker does not read from or write to that dir until
 * it restarts. The log may reappear after the restart, so it must not be replaced while the cluster still relies on it.
 */
export class LogDirOfflineError extends LogUnusableError {
  override readonly name = 'LogDirOfflineError'
  readonly dir: string
  readonly reason: string

  constructor(dir: string, reason: string, options?: ErrorOptions) {
    super(`the log dir ${dir} is offline: ${reason}`, options)
    this.dir = dir
    this.reason = reason
  }
}

/** The code of a file system error (ENOENT, ENOSPC …), or undefined. */
export function errorCode(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined
  return typeof error.code === 'string' ? error.code : undefined
}

/** Whether an error from reading a log is explained by a file that is invalid or was removed. */
export function mayBeDamage(error: unknown): boolean {
  return error instanceof CorruptLogError || errorCode(error) === 'ENOENT'
}

/** Resolves with the result of a file operation, or with undefined if the file does not exist. */
export function ignoreMissing<Value>(operation: Promise<Value>): Promise<Value | undefined> {
  return operation.catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return undefined
    throw error
  })
}
