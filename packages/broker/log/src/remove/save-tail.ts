import { basename, dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'
import { Offset, randomUuid, sizeText } from '@gregor/base'
import { BATCH_HEADER_BYTES, baseOffsetOf } from '@gregor/protocol'
import { formatPartitionMetadata } from '../checkpoint.ts'
import { deletedDirectory, LOG_SUFFIX, offsetFileName, PARTITION_METADATA_FILE, strayDirectory } from '../layout.ts'
import { lastEpochOf, logName, type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import { positionOf } from '../read/locate-batch.ts'
import { batchPieces } from '../segment/batch-pieces.ts'
import { readExactly } from '../segment/batch-scan.ts'
import type { Segment } from '../segment/segment.ts'
import type { SavedTail } from '../types.ts'

/** The batches of a segment from a position to the end. */
interface Part {
  readonly segment: Segment
  readonly position: number
  readonly firstOffset: Offset
}

/**
 * Copies the batches from `from` onward into a stray directory. The entire log must have been written to its files.
 * The directory gets its name only once it is durable. Until then it is named like a deleted log, so the next startup
 * removes whatever a crash has left.
 */
export async function saveTail(state: LogState, services: LogServices, from: Offset): Promise<SavedTail | undefined> {
  const parts = await partsFrom(state, services, from)
  if (parts.length === 0) return undefined
  const { fileSystem } = services
  const [dir, name] = [dirname(state.directory), basename(state.directory)]
  const lastOffset = Offset(state.logEndOffset - 1)
  // The name identifies the records, so that a crash before the truncation does not lead to a second copy.
  const history = crc32(`${state.identity.topicId} ${name} ${lastEpochOf(state)}`).toString(16)
  const tailOf = ({ firstOffset }: Part): SavedTail => {
    const path = join(dir, strayDirectory(name, `${firstOffset}-${lastOffset}-${history}`))
    return { path, firstOffset, lastOffset, isPartial: firstOffset > parts[0]!.firstOffset }
  }
  const listed = new Set(await fileSystem.list(dir))
  const earlier = parts.map(tailOf).find(({ path }) => listed.has(basename(path)))
  if (earlier !== undefined) return earlier
  const fitting = newestThatFit(parts, await state.diskSpace.roomForFollowers())
  if (fitting.length === 0) {
    const size = sizeText(bytesOf(parts.at(-1)!))
    throw new Error(
      `${logName(state)} has records that must be saved before it is truncated, but the disk of ${dir} has no room for ${size}. Free some space`
    )
  }
  const tail = tailOf(fitting[0]!)
  const unfinished = join(dir, deletedDirectory(name, randomUuid(services.random)))
  await writeParts(state, services, fitting, { unfinished, to: tail.path })
  return tail
}

async function partsFrom(state: LogState, services: LogServices, from: Offset): Promise<Part[]> {
  const parts: Part[] = []
  for (const segment of state.segments.slice(segmentIndexOf(state, from))) {
    const position = from <= segment.baseOffset ? 0 : await positionOf(state, services, segment, from)
    if (position === undefined || position >= segment.writtenBytes) continue
    const header = await services.files.use(segment.path, 'write', (file) =>
      readExactly(file, position, BATCH_HEADER_BYTES)
    )
    parts.push({ segment, position, firstOffset: Offset(baseOffsetOf(header)) })
  }
  return parts
}

const bytesOf = ({ segment, position }: Part): number => segment.writtenBytes - position

function newestThatFit(parts: readonly Part[], roomBytes: number): Part[] {
  let bytes = 0
  return parts.slice(parts.findLastIndex((part) => (bytes += bytesOf(part)) > roomBytes) + 1)
}

async function writeParts(
  state: LogState,
  services: LogServices,
  parts: readonly Part[],
  { unfinished, to }: { readonly unfinished: string; readonly to: string }
): Promise<void> {
  const { fileSystem, impatient } = services
  // Waiting for disk space would keep the log locked, and the incomplete copy would keep the disk full.
  impatient.add(unfinished)
  try {
    await fileSystem.makeDirectory(unfinished)
    for (const part of parts) await writePart(state, services, part, unfinished)
    const metadata = formatPartitionMetadata(state.identity.topicId)
    await fileSystem.replaceFile(join(unfinished, PARTITION_METADATA_FILE), metadata)
    await fileSystem.rename(unfinished, to)
    await fileSystem.syncDirectory(dirname(to))
  } catch (error) {
    await fileSystem.removeDirectory(unfinished).catch(() => undefined)
    throw error
  } finally {
    impatient.delete(unfinished)
  }
}

async function writePart(state: LogState, services: LogServices, part: Part, directory: string): Promise<void> {
  const file = await services.fileSystem.open(join(directory, offsetFileName(part.firstOffset, LOG_SUFFIX)), 'create')
  try {
    for await (const { batches, position } of batchPieces(services, part.segment, { from: part.position })) {
      await file.write([batches], position - part.position)
      state.diskSpace.take(batches.length)
    }
    await file.sync()
  } finally {
    await file.close()
  }
}
