import { RecordError } from '@gregor/data'
import { openFormat } from '../../formats/write/index.ts'
import type {
  AssignedPartition,
  GroupOffset,
  KafkaOffset,
  ReadRange,
  SinkBatch,
  SinkContext,
  SinkRecord,
  SinkWriter
} from '../../kit/index.ts'
import { type FileSet, type FileSetParts, GrowingSet, PlannedSet } from './file-set.ts'
import { Layout } from './layout.ts'
import { PartitionFiles } from './partition-files.ts'
import type { Spool, Target } from './ports.ts'
import { parseProgress } from './progress.ts'
import { missingFiles, publish } from './publish.ts'
import type { SinkSettings } from './settings.ts'

/** Limits the memory used by plans, and the work that the next task has to repeat after a failure. */
const SETS_PER_COMMIT = 16
/** Each open file takes about 2 KB of memory. */
const OPEN_FILES_MAX = 10_000
const NAMES_SHOWN = 20

const keyOf = ({ topic, partition }: Pick<KafkaOffset, 'topic' | 'partition'>): string => `files:${topic}:${partition}`

export class FileWriter implements SinkWriter {
  readonly bufferMs: number
  readonly #context: SinkContext
  readonly #parts: FileSetParts
  readonly #openTarget: () => Promise<Target>
  readonly #partitions = new Map<string, PartitionFiles>()
  readonly #topicIds = new Map<string, string>()
  /** The contents of the files that this task has written about reads. */
  readonly #reads = new Set<string>()
  readonly #copiedTopics = new Set<string>()
  /** The target is connected only while files are being checked or written, because servers close idle connections. */
  #target: Target | undefined
  readonly #figures = { filesWritten: 0, lastFile: null as string | null, tombstonesIgnored: 0 }

  constructor(context: SinkContext, settings: SinkSettings, spool: Spool, openTarget: () => Promise<Target>) {
    this.bufferMs = Math.min(settings.limits.ageMs, settings.limits.scheduleMs)
    this.#context = context
    this.#parts = { settings, spool, format: openFormat(settings.format), layout: new Layout(settings) }
    this.#openTarget = openTarget
  }

  async assign(partitions: readonly AssignedPartition[], committed: readonly GroupOffset[]): Promise<KafkaOffset[]> {
    const { id, state, clock } = this.#context
    const groupOffsets = new Map(committed.map((it) => [keyOf(it), it]))
    const positions: KafkaOffset[] = []
    const doubtful: string[] = []
    try {
      for (const { topic, partition, topicId } of partitions) {
        const [key, owner] = [keyOf({ topic, partition }), `${id}:${topicId}`]
        const files = new PartitionFiles({ topic, partition, key, owner }, this.#parts, clock)
        this.#partitions.set(key, files)
        this.#topicIds.set(topic, topicId)
        const text = state.get(key)
        const progress = text === undefined ? undefined : parseProgress(text)
        if (progress?.owner !== owner) continue
        const ofGroup = groupOffsets.get(key)
        if (ofGroup?.isExternal === true) {
          // Somebody has chosen this offset since the progress was stored, so the progress must never apply again.
          await state.put(new Map([[key, null]]))
          continue
        }
        const { next, plan } = progress
        if ((ofGroup?.offset ?? -1) >= (plan?.end ?? next)) continue
        const missing = plan && (await missingFiles(await this.#connect(), plan))
        if (plan && missing?.size) files.open = new PlannedSet(next, plan, missing, this.#parts.spool)
        doubtful.push(...Array.from(missing ?? [], ({ path }) => path))
        positions.push({ topic, partition, offset: files.open?.first ?? plan?.end ?? next })
      }
    } finally {
      await this.#disconnect()
    }
    // A file that was never written looks the same as one that was written and moved away.
    if (doubtful.length > 0)
      this.#context.report({
        possiblyRepeatedFiles: `${doubtful.slice(0, NAMES_SHOWN).join(', ')}${doubtful.length > NAMES_SHOWN ? ` and ${doubtful.length - NAMES_SHOWN} more` : ''}`
      })
    return positions
  }

  async write({ records, ends }: SinkBatch): Promise<KafkaOffset[]> {
    this.#add(records.filter(({ origin }) => !this.#partitionOf(origin).isDone(origin.offset)))
    await this.#parts.spool.relieve()
    for (const end of ends) this.#partitionOf(end).advance(end.offset)
    this.#closeDue()
    return this.#publish(ends.map((end) => this.#partitionOf(end)))
  }

  /** The rows that a read of a table leaves out have been deleted, and the topic may have no record that says so. This file does. */
  async endRead(last: KafkaOffset, source: string, { topicId, starts, isComplete }: ReadRange): Promise<void> {
    if (!isComplete || starts.every((start) => start === 0)) return
    if (topicId !== this.#topicIds.get(last.topic)) {
      const topics = [...this.#copiedTopics.add(last.topic)].join(', ')
      return this.#context.report({
        staleRows: `${topics}: a table was read again, but its offsets are those of another topic, so _reads has no file for it.`
      })
    }
    const text = `${JSON.stringify({ source, topic: last.topic, starts })}\n`
    if (this.#reads.has(text)) return
    const { spool, layout } = this.#parts
    const file = spool.create()
    async function* content(): AsyncIterable<Uint8Array> {
      yield Buffer.from(text)
    }
    try {
      await (await this.#connect()).create(layout.readPathOf(last), await file.store(content()), spool.tag)
      this.#reads.add(text)
    } finally {
      await this.#disconnect()
      await file.remove()
    }
  }

  recallRead(stale: KafkaOffset, source: string, range: ReadRange): Promise<void> {
    return this.endRead(stale, source, range)
  }

  flush(): Promise<KafkaOffset[]> {
    for (const partition of this.#partitions.values()) partition.close()
    return this.#publish([])
  }

  close(): Promise<void> {
    return this.#parts.spool.close()
  }

  /** Adds nothing if one of the records is bad. */
  #add(records: readonly SinkRecord[]): void {
    const nowMs = this.#context.clock.wallMs()
    const { tombstones } = this.#parts.settings
    const kept = tombstones === 'write' ? records : records.filter(({ value }) => value !== null)
    if (tombstones === 'fail' && kept.length < records.length) {
      throw new RecordError('The record is a tombstone. Set behavior.on.null.values to say what should happen to it.')
    }
    const partitions = kept.map(({ origin }) => this.#partitionOf(origin))
    const prepared = kept.map((record, at) => partitions[at]!.prepare(record, nowMs))
    const touched = new Set(prepared.map((record, at) => partitions[at]!.add(record, nowMs)))
    for (const file of touched) file.spool()
    this.#figures.tombstonesIgnored += records.length - kept.length
  }

  async #publish(advanced: readonly PartitionFiles[]): Promise<KafkaOffset[]> {
    const changed = new Set([...advanced, ...(await this.#publishClosed())])
    this.#context.report({ ...this.#figures, spooledBytes: this.#total((set) => set.sizeBytes) })
    return [...changed].map(({ identity: { topic, partition }, durable }) => ({ topic, partition, offset: durable }))
  }

  #partitionOf(origin: KafkaOffset): PartitionFiles {
    return this.#partitions.get(keyOf(origin))!
  }

  #closeDue(): void {
    const nowMs = this.#context.clock.monotonicMs()
    for (const partition of this.#partitions.values()) {
      if (partition.open instanceof GrowingSet && nowMs >= partition.open.deadlineMs) partition.close()
    }
    this.#closeLargest((set) => set.sizeBytes, this.#parts.settings.limits.spoolBytes)
    this.#closeLargest((set) => set.files.size, OPEN_FILES_MAX)
  }

  #total(measure: (set: FileSet) => number): number {
    let total = 0
    for (const { open } of this.#partitions.values()) if (open !== undefined) total += measure(open)
    return total
  }

  #closeLargest(measure: (set: FileSet) => number, limit: number): void {
    let total = this.#total(measure)
    if (total <= limit) return
    const growing = [...this.#partitions.values()].filter(({ open }) => open instanceof GrowingSet)
    for (const partition of growing.sort((a, b) => measure(b.open!) - measure(a.open!))) {
      if (total <= limit) return
      total -= measure(partition.open!)
      partition.close()
    }
  }

  /** Writes the closed file sets, and returns the partitions for which a set was written. */
  async #publishClosed(): Promise<PartitionFiles[]> {
    const waiting = [...this.#partitions.values()].filter(({ closed }) => closed.length > 0)
    const published = new Set<PartitionFiles>()
    try {
      // A stopping task has only a few seconds left, so it leaves the remaining file sets to its successor.
      while (waiting.length > 0 && !this.#context.stopping.aborted) {
        const group = waiting.splice(0, SETS_PER_COMMIT)
        const sets = group.map(({ closed }) => closed[0]!)
        const paths = await publish(sets, this.#parts, this.#context.state, () => this.#connect())
        this.#figures.filesWritten += paths.length
        this.#figures.lastFile = paths.at(-1) ?? this.#figures.lastFile
        for (const partition of group) {
          partition.closed.shift()
          published.add(partition)
          if (partition.closed.length > 0) waiting.push(partition)
        }
      }
    } finally {
      await this.#disconnect()
    }
    return [...published]
  }

  async #connect(): Promise<Target> {
    return (this.#target ??= await this.#openTarget())
  }

  async #disconnect(): Promise<void> {
    const target = this.#target
    this.#target = undefined
    await target?.close()
  }
}
