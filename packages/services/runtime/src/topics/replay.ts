import {
  type ClientContext,
  Consumer,
  type ConsumerOptions,
  endOffsets,
  type Fetched,
  retry,
  type TopicPartition
} from '@gregor/client'

interface ReplayOptions extends Pick<ConsumerOptions, 'readCommitted' | 'fetchBytesMax'> {
  /** Defaults to the start of the log. */
  readonly from?: number
  /** Defaults to the high watermark, so the replay waits for the transactions that are open when it starts. */
  readonly end?: number
}

/** Reads the committed records of a partition, also in a child process. Throws if the context stops first. */
export async function* replay(
  context: ClientContext,
  place: TopicPartition,
  { from = 0, end, ...options }: ReplayOptions = {}
): AsyncGenerator<Fetched> {
  const endOffset = end ?? (await retry(context, () => endOffsets(context.cluster, [place])))[0]!.offset
  const consumer = new Consumer(context, {
    readCommitted: true,
    prefetch: true,
    ...options,
    endOf: () => endOffset,
    outOfRange: (_, log) => log.start
  })
  yield* consumer.readToEnd([{ ...place, offset: from }])
  context.stopping.throwIfAborted()
}
