import { type Fetched, logPlace, offsetsAt, partitionText, retry } from '@gregor/client'
import { leaderEpochOf } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import { askBroker } from '../calls.ts'
import type { QueryConfig } from '../query-config.ts'
import { InputLostError, TableTrimmed, truncatedText } from './input-errors.ts'
import type { InputPartition } from './input-partition.ts'
import type { ReaderGuard } from './input-reader.ts'
import { hasLostRecords, truncationOf } from './log-checks.ts'
import { hasGaps } from './read-trail.ts'
import { followsTrims, trimmedText } from './trimmed-tables.ts'

export interface GuardOptions {
  readonly config: Pick<QueryConfig, 'tables'>
  /** If true, the rows of records that were trimmed from a table stay in the result, and `trimmed` says so. */
  readonly keepsTrimmed: boolean
  /** Throws if the query must not continue for a reason that has nothing to do with its input. */
  readonly checkOutput?: () => Promise<void>
}

/** Notices when an input no longer has what the query's state was computed from. */
export class InputGuard implements ReaderGuard {
  /** Names the partitions of tables whose deleted records are still in the state. */
  trimmed: string | undefined
  readonly #context: ChildContext
  readonly #options: GuardOptions

  constructor(context: ChildContext, options: GuardOptions) {
    // A fetch that waits for a check cannot be repeated, so the check waits for its leader as long as the fetch would.
    this.#context = { ...context, retryTimeoutMs: Infinity }
    this.#options = options
  }

  async checkFetch(partition: InputPartition, fetched: Fetched): Promise<void> {
    const { bytes } = fetched.records
    const hasRecords = fetched.nextOffset > partition.fetchOffset
    // Whatever is written after a truncation has a new epoch.
    if (hasRecords && leaderEpochOf(bytes, 0) !== partition.lastFetched?.epoch)
      await retry(this.#context, () => this.#checkEpoch(partition))
    if (partition.input.role === 'table' && !partition.input.readsVersions)
      await this.#checkTombstones(partition, fetched)
  }

  async check(partitions: readonly InputPartition[]): Promise<void> {
    const { config, keepsTrimmed, checkOutput } = this.#options
    await checkOutput?.()
    await Promise.all(partitions.map((partition) => this.#checkEpoch(partition)))
    const tables = partitions.filter(({ input }) => followsTrims(config, input))
    const places = tables.map(({ place }) => place)
    const starts = await offsetsAt(this.#context.cluster, places, logPlace.earliest)
    this.trimmed = trimmedText(
      tables.map(({ place, first, position }, at) => ({
        ...place,
        first,
        offset: position,
        logStart: starts[at]!.offset
      }))
    )
    if (this.trimmed !== undefined && !keepsTrimmed)
      throw new TableTrimmed(`Records were deleted from ${this.trimmed}.`)
  }

  async #checkEpoch({ place, lastFetched }: InputPartition): Promise<void> {
    const cut = await truncationOf(this.#context, place, lastFetched)
    if (cut !== undefined) throw new InputLostError(truncatedText(place, cut))
  }

  /**
   * A tombstone stays for `delete.retention.ms` after the older values of its key are removed, and then leaves a gap. So
   * the query has missed one only if it finds a gap after so long a time, and a record that it has read is gone.
   */
  async #checkTombstones(partition: InputPartition, fetched: Fetched): Promise<void> {
    const { clock } = this.#context
    const { place, first, fetchOffset } = partition
    if (fetchOffset > first && hasGaps(fetched.records, fetchOffset, fetched.nextOffset)) {
      const retentionMs = await askBroker(this.#context, 'sql.deleteRetentionMs', { topic: place.topic })
      const caughtUpMs = clock.wallMs() - (clock.monotonicMs() - partition.endSeenAtMs)
      // Half of the time is left for the differences between the brokers' clocks.
      partition.isDoubtful ||= clock.wallMs() - Math.max(partition.safeSinceMs, caughtUpMs) >= retentionMs / 2
    }
    // A first reading passes many gaps, and is verified once, at its end.
    if (!partition.isDoubtful || (partition.isFirstReading && fetched.isCutShort)) return
    const startedAtMs = clock.wallMs()
    if (await hasLostRecords(this.#context, place, { first, offset: fetchOffset, records: partition.recordsFetched }))
      throw new InputLostError(
        `The query may have missed deletions in ${partitionText(place)}, because it was behind while compaction removed tombstones (delete.retention.ms).`
      )
    partition.isDoubtful = false
    partition.safeSinceMs = startedAtMs
  }
}
