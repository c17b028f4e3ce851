import { join } from 'node:path'
import type { FileSystem, Logger } from '@gregor/base'
import { forEachBounded } from '../concurrency.ts'
import { CorruptLogError } from '../errors.ts'
import { JOURNAL_SPARE_FILE, JOURNAL_SUFFIX, LOG_SUFFIX, offsetFileName, parseOffsetFileName } from '../layout.ts'
import { DAMAGE_ADVICE, markDamaged } from '../scrub/damage.ts'
import type { ReadBlock, ReadEntry } from './journal-block.ts'
import { JournalReader } from './journal-reader.ts'

interface ReplayServices {
  readonly fileSystem: FileSystem
  readonly logger: Logger
}

interface ReplayDirectory {
  readonly path: string
  /** The topic id, if known, of each partition directory in the log dir. */
  readonly partitions: ReadonlyMap<string, string | undefined>
}

type DataEntry = Exclude<ReadEntry, { kind: 'void' }>

/** Describes which journal entries to replay. Building it does not require reading the entry payloads. */
interface JournalSurvey {
  /** Names of the files that contain valid blocks. */
  readonly files: readonly string[]
  /** Sequence number of the last block. Only this block can be torn, and a torn block was never acknowledged. */
  readonly tornSequence: number | undefined
  /** For each log name, the index of the last entry that invalidated earlier entries. */
  readonly voids: ReadonlyMap<string, number>
  /** Set if blocks are missing from the middle of the journal. Their contents are unknown. */
  readonly damagedAt: string | undefined
}

/** The journal is replayed in parts of this size to limit memory use. A part may exceed the size by one block. */
const PART_BYTES = 64 * 1024 * 1024
const CONCURRENT_LOGS = 4
const TORN_BLOCK = 'skipping a torn write that the last crash left in the journal'

/** Removes the journal. Its data must already be durable in the log files. */
export async function removeJournal(fileSystem: FileSystem, directory: string): Promise<void> {
  const names = (await fileSystem.list(directory)).filter((name) => isJournalFile(name) || name === JOURNAL_SPARE_FILE)
  // An older file must not outlive a newer one, which may have invalidated its entries.
  for (const name of names) {
    await fileSystem.remove(join(directory, name))
    await fileSystem.syncDirectory(directory)
  }
}

/**
 * Replays the journal into the log files before any log is opened. Removes the journal once everything is durable. A
 * crash during replay is harmless. If the journal is damaged, every log that may have lost records is marked as
 * damaged.
 */
export async function replayJournal(services: ReplayServices, directory: ReplayDirectory): Promise<void> {
  const survey = await surveyJournal(services, directory.path)
  if (survey === undefined) return
  const { damagedAt } = survey
  const damages = new Map<string, CorruptLogError>()
  const replayed = new Set<string>()
  await replayParts(services, directory.path, survey, async (part) => {
    await forEachBounded(part, CONCURRENT_LOGS, async ([name, entries]) => {
      replayed.add(name)
      if (damages.has(name)) return
      const found = await replayLog(services, directory, { name, entries })
      if (found !== undefined) damages.set(name, found)
    })
  })
  if (damagedAt !== undefined) {
    // The missing part of the journal may have held records of any log.
    for (const name of directory.partitions.keys()) damages.set(name, damage(name, `${damagedAt} is damaged`))
  }
  for (const [name, found] of damages) {
    services.logger.error(
      { log: name, folder: directory.path, error: found },
      'a log was marked as damaged because some of its records are missing from the journal'
    )
    await markDamaged(services, join(directory.path, name), found)
  }
  services.logger.info({ folder: directory.path, logs: replayed.size }, 'replayed the journal into the logs')
  await removeJournal(services.fileSystem, directory.path)
}

async function journalFiles(fileSystem: FileSystem, directory: string): Promise<string[]> {
  const names = await fileSystem.list(directory)
  return names.filter(isJournalFile)
}

function isJournalFile(name: string): boolean {
  return parseOffsetFileName(name, JOURNAL_SUFFIX) !== undefined
}

/** Returns undefined if there is no journal. */
async function surveyJournal(
  { fileSystem, logger }: ReplayServices,
  directory: string
): Promise<JournalSurvey | undefined> {
  const names = await journalFiles(fileSystem, directory)
  if (names.length === 0) return undefined
  const voids = new Map<string, number>()
  let sequence = parseOffsetFileName(names[0]!, JOURNAL_SUFFIX)!
  let tornSequence: number | undefined
  let entryCount = 0
  for (const [index, name] of names.entries()) {
    const files = names.slice(0, index)
    const first = parseOffsetFileName(name, JOURNAL_SUFFIX)
    if (sequence !== first) return { files, tornSequence: undefined, voids, damagedAt: join(directory, files.at(-1)!) }
    const isEnd = await readJournal(fileSystem, join(directory, name), async (reader) => {
      let end = 0
      for await (const block of blocksOf((position) => reader.tableAt(position), sequence)) {
        for (const entry of block.entries) {
          if (entry.kind === 'void') voids.set(entry.name, entryCount)
          entryCount++
        }
        end = block.end
        sequence++
      }
      if (index < names.length - 1) return true
      // The last block is followed by zeros, or by blocks from an earlier use of the file.
      const isBroken = await reader.hasBrokenBlockAt(end, sequence)
      if (await reader.hasBlockAfter(end, sequence)) return false
      if (isBroken) logger.warn({ folder: directory }, TORN_BLOCK)
      return true
    })
    if (!isEnd) return { files: names, tornSequence: undefined, voids, damagedAt: join(directory, name) }
    tornSequence = sequence > first ? sequence - 1 : undefined
  }
  return { files: names, tornSequence, voids, damagedAt: undefined }
}

async function readJournal<Value>(
  fileSystem: FileSystem,
  path: string,
  read: (reader: JournalReader) => Promise<Value>
): Promise<Value> {
  const file = await fileSystem.open(path, 'read')
  try {
    return await read(new JournalReader(file, await file.size()))
  } finally {
    await file.close()
  }
}

/** Reads the blocks of a file in order, starting with sequence `first`. Stops at the first break in the sequence. */
async function* blocksOf(
  read: (position: number) => Promise<ReadBlock | undefined>,
  first: number
): AsyncGenerator<ReadBlock> {
  let sequence = first
  for (let block = await read(0); block?.sequence === sequence; block = await read(block.end)) {
    yield block
    sequence++
  }
}

/** Calls `replay` for each part of the journal, in order. The entries of each part are grouped by log name. */
async function replayParts(
  { fileSystem, logger }: ReplayServices,
  directory: string,
  { files, tornSequence, voids }: JournalSurvey,
  replay: (part: ReadonlyMap<string, readonly DataEntry[]>) => Promise<void>
): Promise<void> {
  let part = new Map<string, DataEntry[]>()
  let bytes = 0
  let entryCount = 0
  const take = (entry: ReadEntry, mayBeTorn: boolean): void => {
    const isVoid = entryCount++ <= (voids.get(entry.name) ?? -1)
    if (isVoid || entry.kind === 'void') return
    if (mayBeTorn && entry.bytes === undefined) return logger.warn({ folder: directory, log: entry.name }, TORN_BLOCK)
    bytes += entry.length
    const ofLog = part.get(entry.name)
    if (ofLog === undefined) part.set(entry.name, [entry])
    else ofLog.push(entry)
  }
  for (const name of files) {
    await readJournal(fileSystem, join(directory, name), async (reader) => {
      const first = parseOffsetFileName(name, JOURNAL_SUFFIX)!
      for await (const block of blocksOf((position) => reader.blockAt(position), first)) {
        for (const entry of block.entries) take(entry, block.sequence === tornSequence)
        if (bytes < PART_BYTES) continue
        await replay(part)
        part = new Map()
        bytes = 0
      }
    })
  }
  await replay(part)
}

/** Replays the entries of one log. If the log's file is still incomplete afterward, resolves with the reason. */
async function replayLog(
  { fileSystem }: ReplayServices,
  directory: ReplayDirectory,
  log: { readonly name: string; readonly entries: readonly DataEntry[] }
): Promise<CorruptLogError | undefined> {
  const topicId = directory.partitions.get(log.name)
  if (topicId === undefined) return undefined
  const path = join(directory.path, log.name)
  const bases = (await fileSystem.list(path)).map((file) => parseOffsetFileName(file, LOG_SUFFIX))
  const last = bases.findLast((base) => base !== undefined)
  // The earlier segments were complete and durable before the log rolled to the last segment.
  const entries = log.entries.filter((entry) => entry.segmentBase === last && entry.topicId === topicId)
  if (last === undefined || entries.length === 0) return undefined
  const segment = join(path, offsetFileName(last, LOG_SUFFIX))
  const file = await fileSystem.open(segment, 'write')
  try {
    let end = await file.size()
    for (const run of runsOf(entries)) {
      if (run.position > end)
        return damage(log.name, `${segment} ends at ${end}, but the journal continues at ${run.position}`)
      await file.write(run.chunks, run.position)
      end = Math.max(end, run.end)
      if (run.damaged) return damage(log.name, `the journal’s copy of ${segment} is damaged at position ${run.end}`)
    }
    await file.sync()
  } finally {
    await file.close()
  }
  return undefined
}

interface Run {
  readonly position: number
  readonly chunks: Buffer[]
  end: number
  /** True if the bytes at `end` are damaged. */
  damaged: boolean
}

/** Merges entries that are adjacent in the file. */
function runsOf(entries: readonly DataEntry[]): Run[] {
  const runs: Run[] = []
  for (const { position, bytes, length } of entries) {
    let run = runs.at(-1)
    if (run?.end !== position || run.damaged) {
      run = { position, chunks: [], end: position, damaged: false }
      runs.push(run)
    }
    if (bytes === undefined) run.damaged = true
    else {
      run.chunks.push(bytes)
      run.end += length
    }
  }
  return runs
}

function damage(name: string, what: string): CorruptLogError {
  return new CorruptLogError(`the log ${name} is damaged: ${what}. ${DAMAGE_ADVICE}`)
}
