import { existsSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import {
  CLEANER_OFFSET_FILE,
  forEachBounded,
  HIGH_WATERMARK_FILE,
  LEADER_EPOCH_FILE,
  LOG_START_FILE,
  LOG_SUFFIX,
  OFFSET_INDEX_ENTRY_BYTES,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  parseEpochCheckpoint,
  parseOffsetCheckpoint,
  parsePartitionDirectory,
  parsePartitionMetadata,
  PARTITION_METADATA_FILE,
  RECOVERY_POINT_FILE,
  TIME_INDEX_SUFFIX
} from '@gregor/log'
import {
  BATCH_HEADER_BYTES,
  lastOffsetOf,
  MAGIC_V2,
  magicOf,
  batchBytesOf,
  BATCH_OVERHEAD_BYTES
} from '@gregor/protocol'
import { NESTED_DIRECTORY, KAFKA_METADATA_DIRECTORY } from '../marker.ts'
import type { FoundDir, FoundLog, KafkaState } from '../plan/found.ts'
import { offsetsOf } from '../plan/plan-files.ts'
import { refuse, restartKafka } from '../refusal.ts'
import { readBytes, retryIfDeleted, scanFile } from './scan-file.ts'

export const CONCURRENT_LOGS = 16
const leftoverName = /\.[\w-]+-(?:delete|stray|future)$/

/** Lists the files in a log directory with their sizes. Also reads small files and a few bytes of each segment. */
export async function readLogDir(path: string, state: KafkaState): Promise<FoundDir> {
  const entries = await readdir(path, { withFileTypes: true })
  const names = entries
    .filter((entry) => !entry.isFile() && entry.name !== KAFKA_METADATA_DIRECTORY && entry.name !== NESTED_DIRECTORY)
    .map(({ name }) => name)
  const [recoveryPoints, highWatermarks, starts, cleaned] = await Promise.all(
    [RECOVERY_POINT_FILE, HIGH_WATERMARK_FILE, LOG_START_FILE, CLEANER_OFFSET_FILE].map((name) =>
      readCheckpoint(join(path, name))
    )
  )
  const logs: FoundLog[] = []
  await forEachBounded(names, CONCURRENT_LOGS, async (name) => {
    const place = parsePartitionDirectory(name)
    if (place === undefined) return
    const directory = join(path, name)
    const isDeleted = (): boolean => state === 'running' && !existsSync(directory)
    const log = await retryIfDeleted(state, async () => (isDeleted() ? undefined : readLog(directory, state)))
    if (log === undefined) return
    const highWatermark = highWatermarks!.get(name) ?? 0
    logs.push({
      name,
      ...place,
      ...log,
      // A dry run assumes that Kafka will shut down cleanly.
      ...(state === 'running' && { endOffset: highWatermark }),
      recoveryPoint: recoveryPoints!.get(name) ?? 0,
      highWatermark,
      logStartOffset: starts!.get(name),
      cleanedOffset: cleaned!.get(name)
    })
  })
  const sorted = logs.toSorted((left, right) => (left.name < right.name ? -1 : 1))
  return { path, logs: sorted, leftovers: names.filter((name) => leftoverName.test(name)) }
}

export function readText(path: string): Promise<string | undefined> {
  return readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
    return undefined
  })
}

async function readCheckpoint(path: string): Promise<ReadonlyMap<string, number>> {
  const text = (await readText(path)) ?? ''
  if (text === '') return new Map()
  return parseOffsetCheckpoint(text) ?? refuse(`${path} is damaged. ${restartKafka}`)
}

export async function listFiles(directory: string): Promise<FoundLog['files']> {
  const names = (await readdir(directory)).toSorted()
  return new Map(
    await Promise.all(names.map(async (name) => [name, (await stat(join(directory, name))).size] as const))
  )
}

async function readLog(
  directory: string,
  state: KafkaState
): Promise<Pick<FoundLog, 'topicId' | 'magic' | 'files' | 'leaderEpoch' | 'endOffset'>> {
  const files = await listFiles(directory)
  const bases = offsetsOf({ files }, LOG_SUFFIX)
  let magic: number = MAGIC_V2
  for (const base of bases) {
    const name = offsetFileName(base, LOG_SUFFIX)
    if (files.get(name)! > 0) magic = Math.min(magic, await formatOf(join(directory, name)))
  }
  const epochs = parseEpochCheckpoint((await readText(join(directory, LEADER_EPOCH_FILE))) ?? '')
  return {
    topicId: parsePartitionMetadata((await readText(join(directory, PARTITION_METADATA_FILE))) ?? ''),
    files: state === 'running' ? withoutOpenIndexes(files, bases.at(-1) ?? 0) : files,
    leaderEpoch: epochs?.at(-1)?.epoch ?? -1,
    magic,
    endOffset: state === 'stopped' ? await findEnd(directory, bases.at(-1), files) : undefined
  }
}

/** Kafka preallocates 10 MiB for each index of the active segment, and trims the indexes when it stops. */
function withoutOpenIndexes(files: FoundLog['files'], activeBase: number): FoundLog['files'] {
  const open = [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX].map((suffix) => offsetFileName(activeBase, suffix))
  return new Map([...files].filter(([name]) => !open.includes(name)))
}

/** The message format is never downgraded within a log, so it is enough to check the first batch of a segment. */
async function formatOf(path: string): Promise<number> {
  const header = await readBytes(path, 0, BATCH_HEADER_BYTES)
  // A preallocated segment that is still empty contains only zeros.
  return batchBytesOf(header) === BATCH_OVERHEAD_BYTES ? MAGIC_V2 : magicOf(header)
}

/** Finds the log end offset by scanning forward from the last index entry. */
async function findEnd(directory: string, base: number | undefined, files: FoundLog['files']): Promise<number> {
  if (base === undefined) return 0
  const [path, index] = [join(directory, offsetFileName(base, LOG_SUFFIX)), offsetFileName(base, OFFSET_INDEX_SUFFIX)]
  const indexBytes = files.get(index) ?? 0
  const from =
    indexBytes < OFFSET_INDEX_ENTRY_BYTES
      ? 0
      : (await readBytes(join(directory, index), indexBytes - 4, 4)).readUInt32BE()
  let end = base
  const tornAt = await scanFile(path, from, (buffer, at) => (end = lastOffsetOf(buffer, at) + 1))
  if (tornAt === undefined && (from === 0 || end > base)) return end
  return refuse(
    `${path} has no valid batch at byte ${tornAt ?? from}, although Kafka shut down cleanly. Restore the file, or let Kafka rebuild this replica from the leader`
  )
}
