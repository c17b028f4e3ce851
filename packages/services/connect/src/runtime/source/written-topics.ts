import { entryOf } from '@gregor/base'
import { type ClientContext, unlessFailed } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { OutputTopic, OutputTopics } from '../output-topics.ts'
import { readRecord, type StateRecord } from '../stored-offsets.ts'
import { entriesOf } from './read-marks.ts'

const PREFIX = 'written:'
const CHECK_INTERVAL_MS = 2000

/** Tables are identified by the topic that the source gave their records. */
interface Written {
  readonly topicId: string
  /** The tables whose records are in the topic with this id. */
  readonly sources: readonly string[]
  /** The tables whose records were in a deleted topic of this name, until the source has been told. */
  readonly lost: readonly string[]
}

/** Remembers which tables each topic has, and notices when a topic is deleted, even if it is created again. */
export class WrittenTopics {
  readonly #topics: Map<string, Written>
  readonly #changed = new Set<string>()
  /** For each topic, the number of the last batch with a record for it. */
  readonly #lastBatches = new Map<string, number>()
  #batch = 1
  #committedBatch = 0
  #hasLost = true

  constructor(stored: ReadonlyMap<string, string>) {
    this.#topics = entriesOf(stored, PREFIX)
  }

  /** Called for each record. */
  note(source: string, { name, topicId }: OutputTopic): void {
    this.#lastBatches.set(name, this.#batch)
    const known = entryOf(this.#topics, name, () => ({ topicId, sources: [], lost: [] }))
    if (known.topicId === topicId && known.sources.includes(source)) return
    const { sources, lost } = known.topicId === topicId ? known : this.#lose(known)
    this.#set(name, { topicId, sources: [...sources, source], lost })
  }

  /** The source's next batch must have the offsets that schedule the reads of these tables. */
  readonly takeLost = (): string[] => {
    if (!this.#hasLost) return []
    this.#hasLost = false
    return [...this.#topics].flatMap(([name, known]) => {
      if (known.lost.length > 0) this.#set(name, { ...known, lost: [] })
      return known.lost
    })
  }

  /** Returns what must be committed with the batch that was just encoded, and what to call after that commit. */
  endBatch(): { state: StateRecord[]; onCommitted: () => void } {
    const state = Array.from(this.#changed, (name) => readRecord(PREFIX + name, this.#topics.get(name)))
    this.#changed.clear()
    const batch = this.#batch++
    return { state, onCommitted: () => (this.#committedBatch = batch) }
  }

  async watch({ cluster, pause }: ClientContext, topics: OutputTopics, until: AbortSignal): Promise<void> {
    for (; !until.aborted; await pause(CHECK_INTERVAL_MS, until)) {
      const asked = new Map(this.#topics)
      const metadata = asked.size === 0 ? undefined : await unlessFailed(cluster.metadata([...asked.keys()]))
      for (const { name, topicId, errorCode } of metadata?.topics ?? []) {
        const known = asked.get(name!)!
        const isMissing = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        const isDeleted = isMissing || (errorCode === ErrorCode.NONE && topicId !== known.topicId)
        if (!isDeleted || this.#topics.get(name!) !== known) continue
        this.#set(name!, this.#lose(known))
        topics.forget(name!)
        // The records that are on their way would hold up those of all other tables. If the topic cannot be created,
        // writing them fails.
        if ((this.#lastBatches.get(name!) ?? 0) > this.#committedBatch) await Promise.allSettled([topics.get(name!)])
      }
    }
  }

  #lose({ topicId, sources, lost }: Written): Written {
    this.#hasLost = true
    return { topicId, sources: [], lost: [...new Set([...lost, ...sources])] }
  }

  #set(name: string, written: Written): void {
    if (written.sources.length + written.lost.length === 0) this.#topics.delete(name)
    else this.#topics.set(name, written)
    this.#changed.add(name)
  }
}
