import { startOffsets } from '@gregor/admin/consume'
import {
  endOffsets,
  type FetchPosition,
  InvalidInputError,
  KafkaError,
  PartitionReader,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import type { MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import { GroupSource } from './group-source.ts'
import type { PrintOptions } from './print-record.ts'
import { linePrinter } from './printed-lines.ts'
import { type RecordSource, ungrouped } from './source.ts'
import { ConsumeProgress } from './consume-progress.ts'
import type { TerminalSession } from '../../terminal-session.ts'

export interface ConsumeOptions extends Omit<PrintOptions, 'terminal'> {
  readonly from?: string
  readonly partition?: number
  readonly group?: string
  readonly follow?: true
  readonly isolation?: 'read_committed' | 'read_uncommitted'
  readonly count?: number
}

/** `gregor consume TOPIC`: prints up to the current end of the partitions, up to the count, or for ever. */
export async function consume(session: TerminalSession, topic: string, options: ConsumeOptions): Promise<void> {
  const { group } = options
  if (group !== undefined && options.partition !== undefined)
    throw new InvalidInputError('--group and --partition cannot be combined: the group assigns the partitions')
  const metadata = await session.cluster.topic(topic)
  const partitions = wantedPartitions(metadata, topic, options.partition)
  const from = options.from ?? (options.follow === true ? 'end' : 'beginning')
  const isolation = { readCommitted: options.isolation === 'read_committed' }
  const start = await startOffsets(session, partitions, from, isolation)
  const ends = options.follow === true ? undefined : await endOffsets(session.cluster, partitions, isolation)
  if (group === undefined) {
    const reader = new PartitionReader(session, start, isolation)
    // With a count the next records may not be wanted.
    const source = ungrouped(reader, { readsAhead: options.count === undefined })
    await printAll(session, source, { ...options, start, ends })
    return
  }
  const source = new GroupSource(session, { group, topic: { name: topic, id: metadata.topicId }, start, ...isolation })
  try {
    await source.open()
    await printAll(session, source, { ...options, ends })
  } catch (error) {
    // The first failure is the one that is reported.
    await source.close().catch(() => {})
    throw error
  }
  await source.close()
}

/** Prints the records of a source, up to `ends` if given, and no more than the count. */
async function printAll(
  session: TerminalSession,
  source: RecordSource,
  options: ConsumeOptions & {
    /** Undefined where the group decides about the partitions or the start. */
    readonly start?: readonly FetchPosition[]
    readonly ends: readonly FetchPosition[] | undefined
  }
): Promise<void> {
  const { ends } = options
  const progress = new ConsumeProgress(options)
  const endOf = new Map(ends?.map((end) => [partitionText(end), end.offset]))
  // Partitions that are added to the topic later have no requested end.
  const endAt = (place: TopicPartition): number =>
    ends === undefined ? Infinity : (endOf.get(partitionText(place)) ?? 0)
  const unfinished = (position: FetchPosition): boolean => position.offset < endAt(position)
  const linesOf = linePrinter({ ...options, terminal: session.terminal })
  let left = options.count ?? Infinity
  while (left > 0 && !session.stopping.aborted && source.pending(unfinished)) {
    for (const { place, records, nextOffset } of await source.next(unfinished)) {
      const endOffset = endAt(place)
      let printed = 0
      let next = records.fromOffset
      for (const lines of linesOf(place, records, { endOffset, recordsMax: left })) {
        if (session.stopping.aborted) break
        if (lines.records > 0) await session.print(lines.bytes)
        printed += lines.records
        next = lines.nextOffset
      }
      const isAll = !session.stopping.aborted && printed < left && next < endOffset
      left -= printed
      const position = { ...place, offset: isAll ? nextOffset : next }
      source.printed(position)
      progress.reached(position, printed)
      if (!session.terminal) session.progress(progress.done, progress.total)
    }
  }
}

export function wantedPartitions(
  { partitions }: MetadataResponseTopic,
  topic: string,
  wanted: number | undefined
): TopicPartition[] {
  const all = partitions.map(({ partitionIndex }) => partitionIndex).toSorted((a, b) => a - b)
  if (wanted !== undefined && !all.includes(wanted))
    throw new KafkaError(`topic ${topic} has no partition ${wanted}; it has ${all.length}, from 0`)
  return all
    .filter((partition) => wanted === undefined || partition === wanted)
    .map((partition) => ({ topic, partition }))
}
