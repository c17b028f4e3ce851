import { join } from 'node:path'
import { asError, type FileSystem, type Logger } from '@gregor/base'
import { DirectoryLockedError } from '../errors.ts'
import { fatalFailure, isUnusable, offlineBy } from '../files/log-dir-watch.ts'
import { METADATA_LOG_LOCK } from '../layout.ts'
import type { DirectoryLock, DirectoryLocks } from './locks.ts'

export interface ClaimDirectoriesOptions {
  /** `log.dirs` */
  readonly directories: readonly string[]
  /** `metadata.log.dir` */
  readonly metadataDirectory: string
  readonly locks: DirectoryLocks
  readonly fileSystem: FileSystem
  readonly logger: Logger
}

export interface ClaimedDirectories {
  /** A lock provider that returns the locks that this process already holds, instead of acquiring them again. */
  readonly locks: DirectoryLocks
  /** Call this after all writes to the directories have finished. */
  release(): Promise<void>
}

/**
 * Locks all directories of a node before any file is read or written. A second broker that starts on the same
 * directories therefore cannot change anything. If a log dir's disk has failed, the log manager handles the failure
 * later, unless the node cannot run without that dir.
 */
export async function claimDirectories(options: ClaimDirectoriesOptions): Promise<ClaimedDirectories> {
  const { directories, metadataDirectory, locks } = options
  const claims = new Map<string, DirectoryLock>()
  const failures = new Map<string, Error>()
  const release = async (): Promise<void> => {
    for (const lock of claims.values()) await lock.release()
    claims.clear()
  }
  try {
    for (const directory of new Set([metadataDirectory, ...directories])) {
      try {
        claims.set(directory, await claim(directory, options))
      } catch (error) {
        if (!isUnusable(error)) throw error
        failures.set(directory, asError(error))
      }
    }
    rejectFatalFailures(options, failures)
    await rejectEarlierVersion(options)
  } catch (error) {
    await release()
    throw error
  }
  const acquire = (directory: string): Promise<DirectoryLock> => {
    const failure = failures.get(directory)
    return failure === undefined ? Promise.resolve({ release: () => Promise.resolve() }) : Promise.reject(failure)
  }
  return { locks: { ...locks, acquire }, release }
}

async function claim(
  directory: string,
  { locks, fileSystem, logger }: ClaimDirectoriesOptions
): Promise<DirectoryLock> {
  await fileSystem.makeDirectory(directory)
  const lock = await locks.acquire(directory)
  if (lock.weakness !== undefined) {
    logger.warn(
      { dir: directory, reason: lock.weakness },
      'the file system of a log dir does not support locks: make sure that no broker in another container or on another host uses the directory'
    )
  }
  return lock
}

/**
 * Uses the LevelDB lock to detect a 0.1.0 broker that was not stopped before the upgrade. Such a broker holds no OS
 * lock on its directories, and its pid lock is invisible from other containers.
 */
async function rejectEarlierVersion({ metadataDirectory, locks, fileSystem }: ClaimDirectoriesOptions): Promise<void> {
  const path = join(metadataDirectory, METADATA_LOG_LOCK)
  if ((await fileSystem.stat(path)) === undefined || !(await locks.isHeld(path))) return
  throw new DirectoryLockedError(
    `the metadata log in ${metadataDirectory} is in use by another process, perhaps in another container. Stop that process, or give this broker other directories in log.dirs and metadata.log.dir.`
  )
}

/** Aborts a startup that cannot succeed. The check runs before anything is modified in the healthy directories. */
function rejectFatalFailures(
  { directories, metadataDirectory }: ClaimDirectoriesOptions,
  failures: ReadonlyMap<string, Error>
): void {
  const fatal = (directory: string, why: 'metadata' | 'last'): Error =>
    fatalFailure(offlineBy(directory, failures.get(directory)!), why)
  if (failures.has(metadataDirectory)) throw fatal(metadataDirectory, 'metadata')
  if (directories.every((directory) => failures.has(directory))) throw fatal(directories[0]!, 'last')
}
