import { join } from 'node:path'
import { asError, type FileSystem, type Logger } from '@gregor/base'
import { FolderLockedError } from '../errors.ts'
import { fatalFailure, isUnusable, offlineBy } from '../files/log-dir-watch.ts'
import { METADATA_LOG_LOCK } from '../layout.ts'
import type { FolderLock, FolderLocks } from './locks.ts'

export interface ClaimFoldersOptions {
  /** `log.dirs` */
  readonly folders: readonly string[]
  /** `metadata.log.dir` */
  readonly metadataFolder: string
  readonly locks: FolderLocks
  readonly fileSystem: FileSystem
  readonly logger: Logger
}

/** The folders of a node, locked. */
export interface ClaimedFolders {
  /** Hands out the folders without locking them again. */
  readonly locks: FolderLocks
  /** To be called when nothing writes to the folders any more. */
  release(): Promise<void>
}

/**
 * Locks all folders of a node before anything in them is read or written, so that a second broker on the same folders
 * changes nothing. A log dir whose disk fails is passed on to the log manager, unless the node cannot do without it.
 */
export async function claimFolders(options: ClaimFoldersOptions): Promise<ClaimedFolders> {
  const { folders, metadataFolder, locks } = options
  const claims = new Map<string, FolderLock>()
  const failures = new Map<string, Error>()
  const release = async (): Promise<void> => {
    for (const lock of claims.values()) await lock.release()
    claims.clear()
  }
  try {
    for (const folder of new Set([metadataFolder, ...folders])) {
      try {
        claims.set(folder, await claim(folder, options))
      } catch (error) {
        if (!isUnusable(error)) throw error
        failures.set(folder, asError(error))
      }
    }
    refuseHopeless(options, failures)
    await refuseEarlierVersion(options)
  } catch (error) {
    await release()
    throw error
  }
  const acquire = (folder: string): Promise<FolderLock> => {
    const failure = failures.get(folder)
    return failure === undefined ? Promise.resolve({ release: () => Promise.resolve() }) : Promise.reject(failure)
  }
  return { locks: { ...locks, acquire }, release }
}

async function claim(folder: string, { locks, fileSystem, logger }: ClaimFoldersOptions): Promise<FolderLock> {
  await fileSystem.makeDirectory(folder)
  const lock = await locks.acquire(folder)
  if (lock.weakness !== undefined) {
    logger.warn(
      { dir: folder, reason: lock.weakness },
      'the file system of a log dir does not support locks: make sure that no broker in another container or on another host uses the directory'
    )
  }
  return lock
}

/**
 * Earlier versions lock by a pid alone, which another container does not see. It does see LevelDB's lock on their
 * metadata log.
 */
async function refuseEarlierVersion({ metadataFolder, locks, fileSystem }: ClaimFoldersOptions): Promise<void> {
  const path = join(metadataFolder, METADATA_LOG_LOCK)
  if ((await fileSystem.stat(path)) === undefined || !(await locks.isHeld(path))) return
  throw new FolderLockedError(
    `the metadata log in ${metadataFolder} is in use by another process, perhaps in another container. Stop that process, or give this broker other directories in log.dirs and metadata.log.dir.`
  )
}

/** Fails a start that cannot succeed before it changes anything in the folders that work. */
function refuseHopeless({ folders, metadataFolder }: ClaimFoldersOptions, failures: ReadonlyMap<string, Error>): void {
  const fatal = (folder: string, why: 'metadata' | 'last'): Error =>
    fatalFailure(offlineBy(folder, failures.get(folder)!), why)
  if (failures.has(metadataFolder)) throw fatal(metadataFolder, 'metadata')
  if (folders.every((folder) => failures.has(folder))) throw fatal(folders[0]!, 'last')
}
