import * as fs from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { asError } from '@gregor/base'
import { errorCode } from '../errors.ts'

export type FileLock =
  | { readonly type: 'taken'; release(): Promise<void> }
  /** Another process, possibly in another container, holds the lock. */
  | { readonly type: 'held' }
  /**
   * The file system does not support locks (as on some network mounts), or it supports neither symbolic nor hard links.
   */
  | { readonly type: 'unsupported'; readonly reason: string }

const NO_LOCKS = /No locks available|not supported|not implemented/i

const DIRECTORY_PREFIX = '.lock-'
/**
 * If a temporary lock directory is at least this old, it cannot belong to a process that is still acquiring the lock.
 */
const ABANDONED_MS = 600_000

/** Whether an error means that links cannot be created, either by this user or on this file system. */
export function isLinkRefused(error: unknown): boolean {
  return ['EPERM', 'EACCES', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EISDIR'].includes(errorCode(error) ?? '')
}

/**
 * Takes an fcntl lock on a file. The kernel tracks the lock by inode, so it works across PID, mount and network
 * namespaces. The lock lasts until the process exits. Node has no API for this, but LevelDB takes such a lock on its
 * LOCK file. This function therefore opens a database whose LOCK is a link to the file. It then removes the database
 * directory, so that only the lock remains. Symbolic and hard links resolve to the same inode, so processes exclude
 * each other no matter which kind of link they use.
 *
 * While a process holds the lock, it must not open and close the file in any other way, because that would release the
 * lock.
 */
export async function lockFile(path: string): Promise<FileLock> {
  const Level = await loadLevel()
  try {
    // Opening the file surfaces the original OS error if the file is not writable.
    await (await fs.open(path, 'a')).close()
  } catch (error) {
    // On Windows, LevelDB locks a file by opening it exclusively.
    if (errorCode(error) === 'EBUSY') return { type: 'held' }
    throw error
  }
  let failure: unknown
  for (const attempt of attemptsFor(path)) {
    try {
      return await lockBy(Level, path, attempt)
    } catch (error) {
      failure = error
    }
  }
  const isLinkError = (failure as NodeJS.ErrnoException).syscall === 'link' && isLinkRefused(failure)
  if (isLinkError) return { type: 'unsupported', reason: asError(failure).message }
  throw failure
}

interface Attempt {
  /** The directory in which the temporary LevelDB database is created. */
  readonly parent: string
  readonly link: (target: string, path: string) => Promise<void>
}

/**
 * A memory-backed directory is tried first, because syncs cost nothing there. On Windows, only a hard link is tried,
 * because symlinks require privileges.
 */
function attemptsFor(path: string): Attempt[] {
  const byHardLink = { parent: dirname(path), link: fs.link }
  if (process.platform === 'win32') return [byHardLink]
  const parents = [...(process.platform === 'linux' ? ['/dev/shm'] : []), tmpdir(), dirname(path)]
  return [...parents.map((parent) => ({ parent, link: fs.symlink })), byHardLink]
}

/** The module is loaded lazily, because command-line tools also import this package and need no native code. */
async function loadLevel() {
  try {
    return (await import('level')).Level
  } catch (cause) {
    throw new Error(
      `LevelDB cannot be loaded on ${process.platform} ${process.arch}. Brokers run on Linux (x64, or arm64 with glibc), macOS and Windows (x64): ${asError(cause).message}`,
      { cause }
    )
  }
}

async function lockBy(
  Level: Awaited<ReturnType<typeof loadLevel>>,
  path: string,
  { parent, link }: Attempt
): Promise<FileLock> {
  const directory = await fs.mkdtemp(join(parent, DIRECTORY_PREFIX))
  try {
    await link(path, join(directory, 'LOCK'))
    const database = new Level(directory)
    await database.open()
    if (parent === dirname(path)) await removeAbandoned(parent)
    return { type: 'taken', release: () => database.close().then(() => tryRemove(directory)) }
  } catch (error) {
    const { code, message } = causeOf(error)
    if (code !== 'LEVEL_LOCKED') throw error
    return NO_LOCKS.test(message) ? { type: 'unsupported', reason: message } : { type: 'held' }
  } finally {
    await tryRemove(directory)
  }
}

/** On Windows and NFS, an open database cannot be removed, so its directory remains until the lock is released. */
function tryRemove(directory: string): Promise<void> {
  return fs.rm(directory, { recursive: true, force: true }).catch(() => {})
}

/** Removes directories left behind by killed processes. */
async function removeAbandoned(parent: string): Promise<void> {
  for (const name of await fs.readdir(parent).catch(() => [])) {
    if (!name.startsWith(DIRECTORY_PREFIX)) continue
    const found = await fs.stat(join(parent, name)).catch(() => undefined)
    if (found?.isDirectory() === true && found.mtimeMs < Date.now() - ABANDONED_MS) await tryRemove(join(parent, name))
  }
}

/** Returns the underlying LevelDB error that `level` wraps. */
function causeOf(error: unknown): { readonly code?: string; readonly message: string } {
  const { cause } = error as { readonly cause?: Error }
  return cause ?? (error as Error)
}
