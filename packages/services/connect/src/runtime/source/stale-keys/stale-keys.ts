import { asError, onAbort } from '@gregor/base'
import { Alarm, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { ReadRange } from '../../../kit/index.ts'
import type { PlacedRecord } from '../../output-topics.ts'
import { readRecord, type StateRecord } from '../../stored-offsets.ts'
import type { TaskParts } from '../../task-parts.ts'
import type { BatchQueue } from '../batch-queue.ts'
import { entriesOf, type OpenRead } from '../read-marks.ts'
import { type PendingRead, Removal, Superseded } from './removal.ts'

const PREFIX = 'stale:'
const RETRY_MS = { first: 1000, max: 30_000 }
const NOTES_SHOWN = 5

interface TableKeys {
  /** The start of the last read that left no stale key. Earlier records need not be looked at again. */
  readonly floor?: Omit<ReadRange, 'isComplete'> | undefined
  readonly pending?: PendingRead | undefined
  /** Why stale keys may remain. */
  readonly note?: string | undefined
}

type Parts = Pick<TaskParts, 'kafka' | 'codec' | 'producer' | 'openScratch' | 'stored' | 'context'>

/** Deletes the keys that a read of a table lacks from the table's topic, in the background and one table at a time. */
export class StaleKeys {
  readonly #parts: Parts
  readonly #queue: BatchQueue
  readonly #tables: Map<string, TableKeys>
  readonly #unsaved = new Set<string>()
  /** The removals that are due, oldest first. */
  readonly #due = new Map<string, { readonly timestamp: number; failures: number; atMs: number }>()
  readonly #failures = new Map<string, string>()
  readonly #alarm: Alarm
  #removal: Removal | undefined

  constructor(parts: Parts, queue: BatchQueue) {
    this.#parts = parts
    this.#queue = queue
    this.#tables = entriesOf(parts.stored.reads, PREFIX)
    this.#alarm = new Alarm(parts.kafka.pause)
    for (const [source, { pending }] of this.#tables) if (pending) this.#schedule(source, parts.kafka.clock.wallMs())
    if (this.#tables.size > 0) this.#report()
  }

  /** Called for a record that begins or ends a read. `ended` is the read that it ends. */
  mark({ read, timestamp }: PlacedRecord, ended: OpenRead | undefined): void {
    const { source, deletes, isUnwritten = false } = read!
    // The new read also covers the keys that the previous one has left.
    if (this.#removal?.source === source) this.#removal.isSuperseded = true
    this.#due.delete(source)
    this.#failures.delete(source)
    if (this.#tables.get(source)?.pending) this.#update(source, { pending: undefined })
    if (ended === undefined || deletes === undefined || ended.starts.every((offset) => offset === 0)) return
    if (!ended.isComplete) {
      const reason = 'its last snapshot left out bad records, or was spread over several topics.'
      return this.#update(source, { note: noteOf(source, ended.topic, reason) })
    }
    this.#update(source, { pending: { ...deletes, ...ended, isUnannounced: isUnwritten } })
    this.#schedule(source, timestamp)
  }

  /** The writer calls this before it appends a record, and waits for the result. */
  note(record: PlacedRecord): Promise<void> | undefined {
    return this.#removal?.note(record)
  }

  /** Returns what must be committed with the records that were appended so far. */
  takeState(): StateRecord[] {
    const records = Array.from(this.#unsaved, (source) => readRecord(PREFIX + source, this.#tables.get(source)))
    this.#unsaved.clear()
    return records
  }

  /** Works until the queue is closed. */
  async run(): Promise<void> {
    const { clock } = this.#parts.kafka
    onAbort(this.#queue.closed, () => this.#alarm.ring())
    while (!this.#queue.isClosed) {
      this.#alarm.reset()
      const next = [...this.#due].find(([, { atMs }]) => atMs <= clock.monotonicMs())
      if (next === undefined) {
        await this.#alarm.sleep(this.#due.size > 0 ? RETRY_MS.first : RETRY_MS.max)
        continue
      }
      const [source, due] = next
      const read = this.#tables.get(source)!.pending!
      try {
        await this.#remove(source, read, due.timestamp)
      } catch (error) {
        if (error instanceof Superseded || this.#queue.isClosed) continue
        due.atMs = clock.monotonicMs() + Math.min(RETRY_MS.first * 2 ** due.failures++, RETRY_MS.max)
        this.#failures.set(source, noteOf(source, read.topic, reasonOf(error)))
        this.#report()
      } finally {
        this.#removal = undefined
      }
    }
  }

  async #remove(source: string, read: PendingRead, timestamp: number): Promise<void> {
    const { kafka, codec, producer, openScratch } = this.#parts
    const queue = this.#queue
    const removal = (this.#removal = new Removal(source, read, timestamp, {
      kafka: { ...kafka, stopping: queue.closed },
      codec,
      producer,
      openScratch,
      inTurn: (step) => queue.inTurn(step),
      onAnnounced: () => this.#update(source, { pending: { ...read, isUnannounced: false } })
    }))
    const { floor } = this.#tables.get(source)!
    const { topic, topicId, starts } = read
    const { reason, isLeft } = await removal.run(floor?.topicId === topicId ? floor.starts : [])
    await queue.inTurn(() => {
      this.#failures.delete(source)
      if (!removal.isSuperseded) this.#due.delete(source)
      this.#update(source, {
        note: reason && noteOf(source, topic, reason),
        ...(!isLeft && { floor: { topicId, starts } }),
        ...(!removal.isSuperseded && { pending: undefined })
      })
      return []
    })
  }

  #schedule(source: string, endedMs: number): void {
    this.#due.set(source, { timestamp: endedMs - 1, failures: 0, atMs: 0 })
    this.#alarm.ring()
  }

  #update(source: string, changes: TableKeys): void {
    this.#tables.set(source, { ...this.#tables.get(source), ...changes })
    this.#unsaved.add(source)
    this.#report()
  }

  #report(): void {
    const tables = [...this.#tables]
    const notes = tables.flatMap(([source, { note }]) => this.#failures.get(source) ?? note ?? [])
    const more = notes.length > NOTES_SHOWN ? [`${notes.length - NOTES_SHOWN} more tables are affected.`] : []
    this.#parts.context.report({
      staleKeys: [...notes.slice(0, NOTES_SHOWN), ...more].join(' ') || null,
      tablesAwaitingDeletes: tables.filter(([, { pending }]) => pending).length || null
    })
  }
}

const noteOf = (source: string, topic: string, reason: string): string =>
  `Readers of topic ${topic} may differ from ${source === topic ? 'its table' : source}: ${reason}`

const reasonOf = (error: unknown): string =>
  error instanceof KafkaError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    ? "the connector's owner needs Read on the topic to delete the rows that are gone. Grant it with `gregor acls add`."
    : asError(error).message
