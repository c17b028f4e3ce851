import {
  Consumer,
  InvalidInputError,
  KafkaError,
  partitionText,
  selectPartitions,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { GroupCommitter } from './group-committer.ts'
import type { PrintOptions } from './print-record.ts'
import { linePrinter, type LinePrinter } from './printed-lines.ts'
import { type RangeOptions, rangeToRead } from './read-range.ts'
import { ConsumeProgress } from './consume-progress.ts'
import type { TerminalSession } from '../../terminal-session.ts'

/** The maximum time that a pending commit is delayed when no records arrive. */
const POLL_MS = 200

export interface ConsumeOptions extends Omit<PrintOptions, 'terminal'>, RangeOptions {
  readonly partition?: number
  readonly group?: string
  readonly count?: number
  readonly decode?: true
}

export async function consume(
  session: TerminalSession,
  names: readonly string[],
  options: ConsumeOptions
): Promise<void> {
  const { group } = options
  if (group !== undefined && options.partition !== undefined)
    throw new InvalidInputError('--group and --partition cannot be combined: the group assigns the partitions')
  const topics = await Promise.all(
    Array.from(new Set(names.flatMap((name) => name.split(/(?<=.),(?=.)/))), async (name) => {
      const metadata = await session.cluster.topic(name)
      return { name, id: metadata.topicId, partitions: selectPartitions(name, metadata, options.partition) }
    })
  )
  const isolation = { readCommitted: options.isolation === 'read_committed' }
  const { start, ends } = await rangeToRead(
    session,
    topics.flatMap(({ partitions }) => partitions),
    options
  )
  const decoding =
    options.decode === true
      ? new (await import('../schemas/decoded-lines.ts')).DecodedLines(session, {
          ...options,
          terminal: session.terminal
        })
      : undefined
  const linesOf = decoding?.linesOf.bind(decoding) ?? linePrinter({ ...options, terminal: session.terminal })
  const endOffsetOf = new Map(ends?.map((end) => [partitionText(end), end.offset]))
  // The command reads newly added partitions only if it is following the topic.
  const endOf = (place: TopicPartition): number =>
    ends === undefined ? Infinity : (endOffsetOf.get(partitionText(place)) ?? 0)
  // With --count, prefetched records may never be needed.
  const consumer = new Consumer(session, { ...isolation, endOf, prefetch: options.count === undefined })
  const committer = group === undefined ? undefined : new GroupCommitter(session, consumer, { group, topics, start })
  // In a group, the partitions and their start offsets are not known in advance.
  const progress = new ConsumeProgress({ ...options, ends, ...(committer === undefined && { start }) })
  try {
    if (committer === undefined) consumer.assign(start)
    else await committer.join()
    await printAll(session, { consumer, committer, progress, endOf, linesOf }, options)
  } catch (error) {
    // If the final commit fails too, report the original error.
    await committer?.finish().catch(() => {})
    await consumer.close()
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.OFFSET_OUT_OF_RANGE) throw error
    throw new KafkaError(`${error.message}; use --from end to wait for new records`, { cause: error })
  }
  try {
    await committer?.finish()
  } finally {
    await consumer.close()
  }
  decoding?.throwIfIncomplete()
}

interface Reading {
  readonly consumer: Consumer
  readonly committer: GroupCommitter | undefined
  readonly progress: ConsumeProgress
  readonly endOf: (place: TopicPartition) => number
  readonly linesOf: LinePrinter
}

async function printAll(session: TerminalSession, reading: Reading, options: ConsumeOptions): Promise<void> {
  const { consumer, committer, progress, endOf, linesOf } = reading
  let left = options.count ?? Infinity
  while (left > 0 && !session.stopping.aborted && ((await committer?.sync()) ?? !consumer.isFinished)) {
    for (const { place, records, nextOffset } of await consumer.poll({ waitMs: POLL_MS })) {
      const endOffset = endOf(place)
      let printed = 0
      let next = records.fromOffset
      for await (const lines of linesOf(place, records, { endOffset, recordsMax: left })) {
        if (session.stopping.aborted) break
        if (lines.records > 0) await session.print(lines.bytes)
        printed += lines.records
        next = lines.nextOffset
      }
      const isAll = !session.stopping.aborted && printed < left && next < endOffset
      left -= printed
      const position = { ...place, offset: isAll ? nextOffset : next }
      committer?.printed(position)
      progress.reached(position, printed)
      if (!session.terminal) session.progress(progress.done, progress.total)
    }
  }
}
