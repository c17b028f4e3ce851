import {
  Consumer,
  endOffsets,
  InvalidInputError,
  KafkaError,
  partitionText,
  selectPartitions,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { GroupCommitter } from './group-committer.ts'
import type { PrintOptions } from './print-record.ts'
import { linePrinter } from './printed-lines.ts'
import { startOffsets } from './start-offsets.ts'
import { ConsumeProgress } from './consume-progress.ts'
import type { TerminalSession } from '../../terminal-session.ts'

/** The maximum time that a pending commit is delayed when no records arrive. */
const POLL_MS = 200

export interface ConsumeOptions extends Omit<PrintOptions, 'terminal'> {
  readonly from?: string
  readonly partition?: number
  readonly group?: string
  readonly follow?: true
  readonly isolation?: 'read_committed' | 'read_uncommitted'
  readonly count?: number
}

export async function consume(session: TerminalSession, topic: string, options: ConsumeOptions): Promise<void> {
  const { group } = options
  if (group !== undefined && options.partition !== undefined)
    throw new InvalidInputError('--group and --partition cannot be combined: the group assigns the partitions')
  const metadata = await session.cluster.topic(topic)
  const partitions = selectPartitions(topic, metadata, options.partition)
  const from = options.from ?? (options.follow === true ? 'end' : 'beginning')
  const isolation = { readCommitted: options.isolation === 'read_committed' }
  const start = await startOffsets(session, partitions, from, isolation)
  const ends = options.follow === true ? undefined : await endOffsets(session.cluster, partitions, isolation)
  const endOffsetOf = new Map(ends?.map((end) => [partitionText(end), end.offset]))
  // The command reads newly added partitions only if it is following the topic.
  const endOf = (place: TopicPartition): number =>
    ends === undefined ? Infinity : (endOffsetOf.get(partitionText(place)) ?? 0)
  // With --count, prefetched records may never be needed.
  const consumer = new Consumer(session, { ...isolation, endOf, prefetch: options.count === undefined })
  const committer =
    group === undefined
      ? undefined
      : new GroupCommitter(session, consumer, { group, topic: { name: topic, id: metadata.topicId }, start })
  // In a group, the partitions and their start offsets are not known in advance.
  const progress = new ConsumeProgress({ ...options, ends, ...(committer === undefined && { start }) })
  try {
    if (committer === undefined) consumer.assign(start)
    else await committer.join()
    await printAll(session, { consumer, committer, progress, endOf }, options)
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
}

interface Reading {
  readonly consumer: Consumer
  readonly committer: GroupCommitter | undefined
  readonly progress: ConsumeProgress
  readonly endOf: (place: TopicPartition) => number
}

async function printAll(session: TerminalSession, reading: Reading, options: ConsumeOptions): Promise<void> {
  const { consumer, committer, progress, endOf } = reading
  const linesOf = linePrinter({ ...options, terminal: session.terminal })
  let left = options.count ?? Infinity
  while (left > 0 && !session.stopping.aborted && ((await committer?.sync()) ?? !consumer.isFinished)) {
    for (const { place, records, nextOffset } of await consumer.poll({ waitMs: POLL_MS })) {
      const endOffset = endOf(place)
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
      committer?.printed(position)
      progress.reached(position, printed)
      if (!session.terminal) session.progress(progress.done, progress.total)
    }
  }
}
