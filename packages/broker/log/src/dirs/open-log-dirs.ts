import { join } from 'node:path'
import { asError, type FileSystem } from '@gregor/base'
import { parseCleanShutdown, parsePartitionMetadata } from '../checkpoint.ts'
import { forEachBounded } from '../concurrency.ts'
import { LogDirOfflineError } from '../errors.ts'
import { fatalFailure, isUnusable } from '../files/log-dir-watch.ts'
import { readText } from '../files/read-text.ts'
import { removeJournal, replayJournal } from '../journal/replay.ts'
import {
  BROKERS_DIRECTORY,
  CLEAN_SHUTDOWN_FILE,
  DIR_HISTORY_FILE,
  HIGH_WATERMARK_FILE,
  LOCK_FILE,
  parseFutureDirectory,
  PARTITION_METADATA_FILE
} from '../layout.ts'
import type { LogSettings } from '../settings.ts'
import { DirHistory } from './dir-history.ts'
import { DiskSpace } from './disk-space.ts'
import { loadSavedOffsets } from './log-dir-checkpoints.ts'
import { type FoundLogDir, type FutureDirectory, LogDir, type LogDirContext } from './log-dir.ts'

const METADATA_READS = 16

export interface OpenedLogDirs {
  readonly dirs: LogDir[]
  readonly history: DirHistory
  /** One error for each log dir that is missing or unexpectedly empty. */
  readonly gone: readonly LogDirOfflineError[]
}

/**
 * Locks the log dirs and reads their checkpoints. A dir on a failed disk is skipped with a warning. Startup fails if no
 * usable dir is left, or if the dir that holds the metadata log has failed. Startup also fails if another process has
 * locked a dir. Such a lock indicates a temporary condition or a misconfiguration, not a disk failure.
 */
export async function openLogDirs(context: LogDirContext): Promise<OpenedLogDirs> {
  const { settings, services, watch } = context
  const dirs: LogDir[] = []
  const empty = new Set<string>()
  try {
    for (const path of settings.directories) {
      const found = await findLogDir(path, context)
      if (found === undefined) continue
      dirs.push(new LogDir(found, context))
      if (found.isEmpty) empty.add(path)
    }
    const [first] = watch.failures
    if (dirs.length === 0 && first !== undefined) throw fatalFailure(first, 'last')
    const metadataDirectory = settings.metadataDirectory ?? settings.directories[0]!
    const history = await DirHistory.load(services.fileSystem, join(metadataDirectory, DIR_HISTORY_FILE))
    // If the metadata log is lost, the log dir history is lost too. The other nodes then treat this node as new.
    const others = dirs.filter(({ path }) => path !== metadataDirectory)
    await history.begin(others.map(({ path }) => ({ path, isEmpty: empty.has(path) })))
    return { dirs, history, gone: goneDirs(history, settings) }
  } catch (error) {
    for (const dir of dirs) await dir.lock.release()
    throw error
  }
}

/** Returns undefined if the dir is unusable and the broker can run without it. */
async function findLogDir(path: string, context: LogDirContext): Promise<FoundLogDir | undefined> {
  const { settings, watch } = context
  try {
    return await lockAndRead(path, context)
  } catch (error) {
    if (!isUnusable(error)) throw error
    const failure = error instanceof LogDirOfflineError ? error : watch.fail(path, asError(error))
    if (path === (settings.metadataDirectory ?? settings.directories[0])) throw fatalFailure(failure, 'metadata')
    settings.logger.warn(
      { dir: path, reason: asError(failure.cause).message },
      'a log dir cannot be used and is skipped until the broker restarts: its partitions will be copied from other replicas'
    )
    return undefined
  }
}

/**
 * Locks a log dir, reads its checkpoints, lists its partitions, and replays its journal into the logs. The
 * clean-shutdown marker is valid for only one startup, so it is durably removed before anything is appended.
 */
async function lockAndRead(path: string, { settings, services, aliases }: LogDirContext): Promise<FoundLogDir> {
  const { fileSystem, logger } = services
  await fileSystem.makeDirectory(path)
  const lock = await settings.locks.acquire(path)
  try {
    const reservedBytes = settings['log.dir.reserved.bytes']
    const isFull = (): boolean => services.isFull(path)
    const diskSpace = new DiskSpace({ fileSystem, path, reservedBytes, isFull, logger })
    await diskSpace.measure()
    const files = await fileSystem.list(path)
    const isEmpty = files.every(isHousekeepingFile)
    const hasCheckpoint = files.includes(HIGH_WATERMARK_FILE)
    const cleanEpoch = await takeCleanMarker(fileSystem, path)
    const saved = await loadSavedOffsets(services, path)
    const unopened = await readTopicIds(fileSystem, path, await aliases.listPartitions(path))
    const futures = await listFutures(fileSystem, path)
    if (cleanEpoch === undefined) await replayJournal(services, { path, partitions: unopened })
    else await removeJournal(fileSystem, path)
    return { path, lock, diskSpace, cleanEpoch, unopened, futures, saved, hasCheckpoint, isEmpty }
  } catch (error) {
    await lock.release().catch(() => undefined)
    throw error
  }
}

/** Returns true if a file with this name can be expected on any disk, even one that the broker has never used. */
function isHousekeepingFile(name: string): boolean {
  return name.startsWith(LOCK_FILE) || name === 'lost+found' || name === BROKERS_DIRECTORY
}

async function takeCleanMarker(fileSystem: FileSystem, directory: string): Promise<number | undefined> {
  const path = join(directory, CLEAN_SHUTDOWN_FILE)
  const text = await readText(fileSystem, path)
  if (text !== undefined) await fileSystem.remove(path)
  // A killed process may have removed the marker or a journal file without syncing the directory.
  await fileSystem.syncDirectory(directory)
  return text === undefined ? undefined : parseCleanShutdown(text)
}

async function readTopicIds(
  fileSystem: FileSystem,
  directory: string,
  names: readonly string[]
): Promise<Map<string, string | undefined>> {
  const partitions = new Map<string, string | undefined>(names.map((name) => [name, undefined]))
  await forEachBounded(names, METADATA_READS, async (name) => {
    const text = await readText(fileSystem, join(directory, name, PARTITION_METADATA_FILE))
    if (text !== undefined) partitions.set(name, parsePartitionMetadata(text))
  })
  return partitions
}

async function listFutures(fileSystem: FileSystem, dir: string): Promise<Map<string, FutureDirectory>> {
  const futures = new Map<string, FutureDirectory>()
  for (const name of await fileSystem.list(dir)) {
    const partition = parseFutureDirectory(name)
    if (partition === undefined) continue
    const path = join(dir, name)
    const text = await readText(fileSystem, join(path, PARTITION_METADATA_FILE))
    futures.set(partition, { path, topicId: text === undefined ? undefined : parsePartitionMetadata(text) })
  }
  return futures
}

/**
 * Returns the log dirs that are now empty or no longer in `log.dirs`. They may have held logs that are still needed.
 */
function goneDirs(history: DirHistory, { directories, logger }: LogSettings): LogDirOfflineError[] {
  const lost = history
    .dirsWith('lost')
    .map((dir) => new LogDirOfflineError(dir, 'it was empty at this or an earlier startup'))
  const removed = history
    .dirsWith('used')
    .filter((dir) => !directories.includes(dir))
    .map((dir) => new LogDirOfflineError(dir, 'it is no longer in log.dirs'))
  const gone = [...lost, ...removed]
  for (const { dir, reason } of gone) {
    logger.warn(
      { dir, reason },
      'a previously used log dir is gone: missing logs will be copied from other brokers instead of being created empty'
    )
  }
  return gone
}
