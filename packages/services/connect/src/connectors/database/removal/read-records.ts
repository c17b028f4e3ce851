import { RecordError } from '@gregor/data'
import { readOfStaleKey, type SinkRecord, type TopicHistory } from '../../../kit/index.ts'
import type { Evolving } from '../evolution/follow-columns.ts'
import type { EndedRead } from '../facts.ts'
import { type Change, ChangeReader } from '../rows/changes.ts'
import type { Turns } from '../turns.ts'

/** What is needed to apply one ended read to one table, on a connection of its own. */
export interface Removal extends Evolving {
  readonly read: EndedRead
  readonly history: TopicHistory
  readonly turns: Turns
  /** Returns the next offset that the sink will write in each partition. */
  positions(): Promise<number[]>
  /** Like `positions`, but fails if this task has a successor, and blocks successors until the transaction ends. */
  fence(): Promise<number[]>
}

/** A later read has replaced the one that was being applied. */
export class Superseded extends Error {}

/** Fails if another source has begun to write to the table. Any row that was seen before the call is this source's. */
export async function confirmSole({ memory, read }: Removal): Promise<void> {
  if ((await memory.reload()).isShared(read.topic)) throw new Error('Another source has begun to write to the table.')
}

/** Returns the last record of the read, unless a transform drops it. */
export async function lastRecordsOf({ history, read }: Pick<Removal, 'history' | 'read'>): Promise<SinkRecord[]> {
  const { topic, topicId, partition, offset } = read
  const only = (at: number): number[] => [...Array.from({ length: partition }, () => 0), at]
  const found: SinkRecord[] = []
  for await (const { records } of history.read(topic, { topicId, starts: only(offset), ends: only(offset + 1) }))
    found.push(...records)
  return found
}

/** Reads one table's changes from the topic, beginning at given offsets. */
export class TopicCursor {
  /** The records that could not be interpreted, which may concern any row. */
  badCount = 0
  readonly #removal: Removal
  readonly #reader: ChangeReader
  #next: readonly number[]
  #markedCount = 0
  #hasMarkedChange = false

  constructor(removal: Removal, starts = removal.read.range.starts) {
    this.#removal = removal
    this.#reader = new ChangeReader(removal.settings)
    this.#next = starts
  }

  /** True if a transform has dropped all rows of a read. A single record may have been a truncate. */
  get isFilteredOut(): boolean {
    return this.#markedCount > 1 && !this.#hasMarkedChange
  }

  /** With `isStale`, it yields only the source's deletes of the keys that its reads lack. */
  async *until(offsets: readonly number[], isStale = false): AsyncGenerator<Change[]> {
    const { history, read, table } = this.#removal
    const starts = offsets.map((_, partition) => this.#next[partition] ?? 0)
    const ends = offsets.map((offset, partition) => Math.max(offset, starts[partition]!))
    if (ends.every((end, partition) => end === starts[partition])) return
    for await (const { records, badCount, markedCount } of history.read(read.topic, {
      topicId: read.topicId,
      starts,
      ends
    })) {
      const chosen = !isStale
        ? records
        : records
            .filter(({ headers }) => readOfStaleKey(headers)?.source === read.source)
            .map((record) => ({ ...record, headers: [] }))
      const changes = chosen.flatMap((record) => this.#changesOf(record))
      this.badCount += badCount
      this.#markedCount += markedCount
      this.#hasMarkedChange ||= changes.some((change) => change.read !== undefined)
      yield changes.filter(
        (change) => change.table.table === table.name.table && change.table.schema === table.name.schema
      )
    }
    this.#next = [...ends, ...this.#next.slice(ends.length)]
  }

  #changesOf(record: SinkRecord): Change | Change[] {
    try {
      const change = this.#reader.read(record)
      return typeof change === 'string' ? [] : change
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      if (record.value !== null) this.badCount++
      return []
    }
  }
}
