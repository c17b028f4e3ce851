import { join } from 'node:path'
import { count, duration, sizeText } from '@gregor/base/format'
import { Consumer, type FetchPosition, partitionText, selectPartitions, type TopicPartition } from '@gregor/client'
import { CommandError } from '../../errors.ts'
import { offsetRanges } from '../consume/start-offsets.ts'
import { type Destination, type ExportedFile, isFileOf, PartitionFiles } from './partition-files.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import type { Report } from '../../report.ts'

/** A leader that cannot read from the bucket returns empty fetch responses rather than errors. */
const STALLED_MS_MAX = 60_000

export interface ExportOptions {
  readonly from?: string
  readonly to?: string
  readonly partition?: number
  readonly uncommitted?: true
}

interface Range extends FetchPosition {
  readonly endOffset: number
  readonly readCommitted: boolean
}

/** Partitions are read sequentially, so memory use does not depend on the partition count. */
export async function exportTopic(
  session: TerminalSession,
  { topic, ...destination }: Destination & { readonly topic: string },
  options: ExportOptions
): Promise<Report> {
  const { folder } = destination
  const ranges = await rangesOf(session, topic, options)
  const total = ranges.reduce((sum, { offset, endOffset }) => sum + endOffset - offset, 0)
  const files: ExportedFile[] = []
  let done = 0
  const onProgress = (offsets: number): void => session.progress((done += offsets), total)
  try {
    await prepareDirectory(destination, ranges)
    for (const range of ranges) files.push(...(await exportRange(session, range, { destination, onProgress })))
  } catch (cause) {
    const { code, syscall } = cause as NodeJS.ErrnoException
    if (syscall === undefined) throw cause
    throw new CommandError(`cannot write to ${folder} (${code}); use --out to choose another directory`, { cause })
  }
  const sum = (name: 'records' | 'bytes'): number => files.reduce((all, file) => all + file[name], 0)
  const written = `${count(sum('records'), 'record')} of ${topic} to ${count(files.length, 'file')} (${sizeText(sum('bytes'))})`
  return {
    json: { topic, folder, records: sum('records'), bytes: sum('bytes'), files },
    text: files.length === 0 ? `No records of ${topic} are in this range.` : `Wrote ${written} in ${folder}.`
  }
}

async function rangesOf(session: TerminalSession, topic: string, options: ExportOptions): Promise<Range[]> {
  const places = selectPartitions(topic, await session.cluster.topic(topic), options.partition)
  const isolation = { readCommitted: options.uncommitted !== true }
  const { starts, ends } = await offsetRanges(session, places, options, isolation)
  return starts
    .map((start, at) => ({ ...start, ...isolation, endOffset: ends[at]!.offset }))
    .filter(({ offset, endOffset }) => offset < endOffset)
}

/** Query engines treat a directory as one table, so a second export to the same directory would duplicate records. */
async function prepareDirectory({ fileSystem, folder }: Destination, places: readonly TopicPartition[]): Promise<void> {
  if (places.length === 0) return
  await fileSystem.makeDirectory(folder)
  const { topic } = places[0]!
  for (const earlier of await fileSystem.list(folder)) {
    if (!earlier.toLowerCase().startsWith(topic.toLowerCase())) continue
    // On a disk that ignores case, this export would replace the files of a topic whose name differs only in case.
    const name = topic + earlier.slice(topic.length)
    if (!places.some((place) => isFileOf(place, name)) || (await fileSystem.stat(join(folder, name))) === undefined)
      continue
    throw new CommandError(
      `${folder} contains ${earlier} from an earlier export; use --out to choose another directory`
    )
  }
}

async function exportRange(
  session: TerminalSession,
  range: Range,
  { destination, onProgress }: { readonly destination: Destination; readonly onProgress: (offsets: number) => void }
): Promise<ExportedFile[]> {
  const { clock, stopping } = session
  const { endOffset } = range
  const name = partitionText(range)
  const consumer = new Consumer(session, { readCommitted: range.readCommitted, endOf: () => endOffset, prefetch: true })
  consumer.assign([range])
  const files = new PartitionFiles(range, destination)
  let { offset } = range
  let advancedMs = clock.monotonicMs()
  try {
    while (offset < endOffset) {
      if (stopping.aborted) throw new CommandError(`stopped while reading ${name}: the export is incomplete`)
      for (const { records } of await consumer.poll()) await files.add(records, endOffset)
      const nextOffset = consumer.positions[0]!.offset
      if (nextOffset > offset) {
        onProgress(Math.min(nextOffset, endOffset) - offset)
        offset = nextOffset
        advancedMs = clock.monotonicMs()
      } else if (clock.monotonicMs() - advancedMs > STALLED_MS_MAX) {
        const stalled = `${name} has returned no records at offset ${offset} for ${duration(STALLED_MS_MAX)}`
        throw new CommandError(`${stalled}, so the export is incomplete; run \`gregor why ${name}\` to see why`)
      }
    }
    await files.finish()
    return files.finished
  } finally {
    await consumer.close()
    await files.discard()
  }
}
