import {
  type ClientContext,
  Consumer,
  endOffsets,
  type FetchedRecords,
  type FetchPosition,
  retry,
  type TopicPartition
} from '@gregor/client'

export interface CommittedRecords {
  readonly place: TopicPartition
  readonly records: FetchedRecords
  readonly nextOffset: number
}

/**
 * Returns the high watermarks. A read_committed consumer that reads up to these offsets waits for any open transactions
 * to end.
 */
export const logEnds = (context: ClientContext, places: readonly TopicPartition[]): Promise<FetchPosition[]> =>
  retry(context, () => endOffsets(context.cluster, places))

/** Reads the committed records of one partition, from `offset` to `end`. Throws if the context stops first. */
export async function* readCommitted(
  context: ClientContext,
  end: FetchPosition,
  offset: number
): AsyncGenerator<CommittedRecords> {
  const consumer = new Consumer(context, {
    readCommitted: true,
    prefetch: true,
    endOf: () => end.offset,
    outOfRange: (_, log) => log.start
  })
  yield* consumer.readToEnd([{ ...end, offset }])
  context.stopping.throwIfAborted()
}
