import { constants, existsSync } from 'node:fs'
import { chmod, copyFile, link, mkdir, readdir, rm, rmdir, stat, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { asError, Offset, type Random, randomUuid } from '@gregor/base'
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_FILE,
  type DirectoryLock,
  forEachBounded,
  formatCleanShutdown,
  formatOffsetCheckpoint,
  HIGH_WATERMARK_FILE,
  LOG_START_FILE,
  LOG_SUFFIX,
  nodeFileSystem,
  nodeDirectoryLocks,
  offsetFileName,
  parseOffsetFileName,
  RECOVERY_POINT_FILE,
  syncPath
} from '@gregor/log'
import type { Inventory } from '../check/inventory.ts'
import { abbreviatedList } from '../findings.ts'
import { type BorrowedSegment, type Marker, MARKER_FILE, type Origin, RECORDS_FILE } from '../marker.ts'
import type { FoundLog } from '../plan/found.ts'
import type { DirPlan, LogPlan } from '../plan/plan-files.ts'
import { refuse } from '../refusal.ts'
import { saveInventory } from './check-files.ts'
import { gregorDirectoryOf } from './gregor-directory.ts'
import { CONCURRENT_LOGS, readLogDir } from './read-log-dir.ts'
import { isIgnorableEntry } from './targets.ts'

export interface Build {
  /** The directories to build, starting with the metadata directory. */
  readonly dirs: readonly DirPlan[]
  readonly nodeId: number
  readonly clusterId: string
  readonly origin: Origin
  /** The encoded metadata. Set only on controllers. */
  readonly records: Uint8Array | undefined
  readonly inventory: Inventory
  readonly random: Random
  /** Called after the directories are locked, and again before they are marked complete. Throwing aborts the build. */
  readonly check: () => Promise<void>
}

/**
 * Builds the directories, and removes them again if the build fails. The directories become valid once the last marker
 * file is durable.
 */
export async function buildDirectories(build: Build): Promise<void> {
  const targets = build.dirs.map(({ path }) => gregorDirectoryOf(path))
  const created = targets.filter((target) => !existsSync(target))
  const locks: DirectoryLock[] = []
  try {
    for (const { path } of build.dirs) {
      const target = gregorDirectoryOf(path)
      await nodeFileSystem.makeDirectory(target)
      // Kafka's files are world-readable, so the records are protected only by the log directory's permissions.
      if (created.includes(target)) await chmod(target, ((await stat(path)).mode & 0o777) | 0o700)
      locks.push(await nodeDirectoryLocks.acquire(target))
    }
    await build.check()
    await fillDirectories(build).catch(async (error: unknown) => {
      for (const target of targets) await clear(target, { keepsMarker: false })
      throw error
    })
  } finally {
    for (const lock of locks) await lock.release()
    for (const target of created.slice(0, locks.length)) await removeIfUnused(target)
  }
}

async function fillDirectories(build: Build): Promise<void> {
  const { dirs, origin, records } = build
  for (const { path } of dirs) await writeMarker(path, {})
  for (const { path } of dirs) await clear(gregorDirectoryOf(path), { keepsMarker: true })
  const borrowed: BorrowedSegment[][] = []
  for (const dir of dirs) borrowed.push(await fillDirectory(dir, build))
  if (records !== undefined) {
    // This file contains user credentials.
    const path = join(gregorDirectoryOf(dirs[0]!.path), RECORDS_FILE)
    await writeFile(path, records, { mode: 0o600 })
    await syncPath(path)
  }
  for (const dir of dirs) await verifyLogs(dir)
  await saveInventory(dirs[0]!.target, build.inventory)
  await build.check()
  for (const [index, { path }] of [...dirs.entries()].toReversed())
    await writeMarker(path, { origin, borrowed: borrowed[index]! })
}

/** Compares the new logs directly with the logs in Kafka's directory, not with the migration plan. */
async function verifyLogs({ path, target, logs }: DirPlan): Promise<void> {
  const segmentsOf = ({ files }: FoundLog): string =>
    [...files].filter(([name, bytes]) => name.endsWith(LOG_SUFFIX) && bytes > 0).join()
  const state = logs.some(({ log }) => log.endOffset === undefined) ? 'killed' : 'stopped'
  const built = new Map((await readLogDir(target, state)).logs.map((log) => [log.name, log]))
  const isSame = (log: FoundLog, copy = built.get(log.name)): boolean =>
    copy !== undefined && copy.endOffset === log.endOffset && segmentsOf(copy) === segmentsOf(log)
  const different = logs.flatMap(({ log }) => (isSame(log) ? [] : log.name))
  if (different.length > 0)
    refuse(
      `The log of ${abbreviatedList(different)} in ${target} differs from the original in ${path}. Check the disk and try again`
    )
}

function writeMarker(kafkaDirectory: string, marker: Marker): Promise<void> {
  const path = join(gregorDirectoryOf(kafkaDirectory), MARKER_FILE)
  return nodeFileSystem.replaceFile(path, `${JSON.stringify(marker, undefined, 2)}\n`)
}

/** If Kafka was killed, its checkpoint may predate the last retention run. The first segment would then look removed. */
function startOf({ logStartOffset, files }: FoundLog): number | undefined {
  const [first = 0] = Array.from(files.keys()).flatMap((name) => parseOffsetFileName(name, LOG_SUFFIX) ?? [])
  return logStartOffset === undefined ? undefined : Math.max(logStartOffset, first)
}

async function fillDirectory(dir: DirPlan, { nodeId, clusterId, origin, random }: Build): Promise<BorrowedSegment[]> {
  const { path, logs } = dir
  const target = gregorDirectoryOf(path)
  const borrowed = await fillLogs(dir)
  const checkpoint = (offsetOf: (log: FoundLog) => number | undefined): string => {
    const known = logs.filter(({ log }) => offsetOf(log) !== undefined)
    return formatOffsetCheckpoint(new Map(known.map(({ log }) => [log.name, Offset(offsetOf(log)!)])))
  }
  const files = {
    [RECOVERY_POINT_FILE]: checkpoint((log) => log.endOffset ?? log.recoveryPoint),
    [HIGH_WATERMARK_FILE]: checkpoint((log) => log.highWatermark),
    [LOG_START_FILE]: checkpoint(startOf),
    [CLEANER_OFFSET_FILE]: checkpoint((log) => log.cleanedOffset),
    // Broker epochs start over in the new cluster.
    ...(origin.run?.wasKilled === false && { [CLEAN_SHUTDOWN_FILE]: formatCleanShutdown(-1) }),
    'meta.properties': `version=1\nnode.id=${nodeId}\ncluster.id=${clusterId}\ndirectory.id=${randomUuid(random)}\n`
  }
  for (const [name, text] of Object.entries(files)) await nodeFileSystem.replaceFile(join(target, name), text)
  return borrowed
}

/** Waits for all writes to finish before rejecting, so that the caller can clean up every file. */
async function fillLogs({ path, logs }: DirPlan): Promise<BorrowedSegment[]> {
  const borrowed: BorrowedSegment[] = []
  let failure: Error | undefined
  await forEachBounded(logs, CONCURRENT_LOGS, async (plan) => {
    try {
      if (failure === undefined) borrowed.push(...(await fillLog(path, plan)))
    } catch (error) {
      failure ??= asError(error)
    }
  })
  if (failure !== undefined) throw failure
  // An fsync after each write would cost one file system commit per file.
  const written = logs.flatMap(({ log, files }) => {
    const directory = join(gregorDirectoryOf(path), log.name)
    return [...files.filter(({ how }) => how === 'copy').map(({ name }) => join(directory, name)), directory]
  })
  await forEachBounded(written, CONCURRENT_LOGS, syncPath)
  return borrowed
}

async function fillLog(kafkaDir: string, { log, files, borrowed }: LogPlan): Promise<BorrowedSegment[]> {
  const [from, to] = [join(kafkaDir, log.name), join(gregorDirectoryOf(kafkaDir), log.name)]
  await mkdir(to).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    refuse(
      `The disk of ${to} ignores case, and another topic's name differs from ${log.name} only in case. Put ${gregorDirectoryOf(kafkaDir)} on a disk that distinguishes case, and try again`
    )
  })
  for (const { name, how } of files) await (how === 'link' ? link : copy)(join(from, name), join(to, name))
  if (borrowed === undefined) return []
  await writeFile(join(to, offsetFileName(log.endOffset!, LOG_SUFFIX)), '', { flag: 'wx' })
  const { ino } = await stat(join(to, borrowed.name), { bigint: true })
  return [{ path: join(log.name, borrowed.name), bytes: borrowed.bytes, endOffset: log.endOffset!, inode: String(ino) }]
}

/** Uses copy-on-write if possible. Preserves the mtime, which retention uses if records have no timestamps. */
async function copy(from: string, to: string): Promise<void> {
  await copyFile(from, to, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL)
  if (!to.endsWith(LOG_SUFFIX)) return
  const { atime, mtime } = await stat(from)
  await utimes(to, atime, mtime)
}

/** The marker file is removed last. Without it, the remaining files would look like unrelated data. */
async function clear(target: string, { keepsMarker }: { readonly keepsMarker: boolean }): Promise<void> {
  const names = (await readdir(target)).filter((name) => !isIgnorableEntry(name) && name !== MARKER_FILE)
  await forEachBounded(names, CONCURRENT_LOGS, (name) => rm(join(target, name), { recursive: true }))
  if (!keepsMarker) await rm(join(target, MARKER_FILE), { force: true })
}

async function removeIfUnused(target: string): Promise<void> {
  const names = await readdir(target)
  if (!names.every(isIgnorableEntry)) return
  for (const name of names) await rm(join(target, name))
  await rmdir(target)
}
