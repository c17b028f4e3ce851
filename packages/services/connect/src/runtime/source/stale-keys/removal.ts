import { join } from 'node:path'
import { Consumer, logPlace, partitionText } from '@gregor/client'
import { headersOfRead, type ReadRange, staleKeyHeader } from '../../../kit/index.ts'
import { type PlacedRecord, sizeOf } from '../../output-topics.ts'
import { rawBatches } from '../../sink/batches.ts'
import type { TaskParts } from '../../task-parts.ts'
import { topicOffsets } from '../topic-offsets.ts'
import { deleteEvent, type Deletes } from './events.ts'
import { type KeyGroup, Ledger, type Mention } from './ledger.ts'
import { Mentions } from './mentions.ts'

/** The time for a consumer to apply a tombstone, before the row is repeated in another partition. */
const REPEAT_DELAY_MS = 3000
const FETCH_BYTES_MAX = 1 << 20
/** The other tables wait while this many keys or bytes are written. */
const CHUNK = { keys: 500, bytes: 1 << 20 }

const MOVED =
  "its key's schema has changed, which moved rows to other partitions. If a consumer that decodes keys was behind, read the table again."

const REKEYED =
  "its key has lost columns, so a consumer that deletes by the old key's columns has removed current rows. Read the table again to restore them."

/** A complete read whose stale keys have not all been deleted yet. */
export interface PendingRead extends Deletes, ReadRange {
  /** Set while no record in the topic says that the read has ended. */
  readonly isUnannounced: boolean
}

export interface RemovalPorts extends Pick<TaskParts, 'kafka' | 'codec' | 'producer' | 'openScratch'> {
  /** Runs `step` between two of the writer's records, and appends its result. */
  readonly inTurn: (step: () => PlacedRecord[] | Promise<PlacedRecord[]>) => Promise<void>
  /** Called in the turn that announces the read. */
  readonly onAnnounced: () => void
}

type Content = Pick<PlacedRecord, 'value' | 'headers' | 'timestamp'>

/** Ends a removal that a later read has made unsafe. */
export class Superseded extends Error {}

/** Deletes the keys that a table's topic has from before a read, and that no record has mentioned since. */
export class Removal {
  /** Set once the table's next read has begun. */
  isSuperseded = false
  readonly source: string
  readonly read: PendingRead
  readonly #ports: RemovalPorts
  /** It precedes the table's later records, because SQL orders a key's records in different partitions by time. */
  readonly #timestamp: number
  #watching: Mentions | undefined
  #failure: { readonly error: unknown } | undefined
  #rank = 1
  #isUnannounced: boolean
  #unknownCount = 0
  /** The groups whose current row is in another partition than a deleted key. */
  readonly #moved: KeyGroup[] = []
  #hasMoved = false
  #isRekeyed = false

  constructor(source: string, read: PendingRead, timestamp: number, ports: RemovalPorts) {
    this.source = source
    this.read = read
    this.#timestamp = timestamp
    this.#ports = ports
    this.#isUnannounced = read.isUnannounced
  }

  /** The writer calls this before it appends a record, so a key that comes back is never deleted. */
  note(record: PlacedRecord): Promise<void> | undefined {
    if (record.topic !== this.read.topic) return undefined
    return this.#watching?.add(record, record.partition, ++this.#rank).catch((error: unknown) => {
      this.#failure = { error }
    })
  }

  /** No key is live before `floor`. Returns why keys may remain, and whether the next read should look at them again. */
  async run(floor: readonly number[]): Promise<{ readonly reason?: string; readonly isLeft?: true }> {
    const { kafka, codec } = this.#ports
    const { topic, topicId, starts } = this.read
    const retained = await topicOffsets(kafka, topic, logPlace.earliest)
    if (retained?.topicId !== topicId) return {}
    const erased = {
      reason: 'the topic no longer has all earlier records, so rows that only those had get no deletes.'
    }
    const first = retained.offsets.map((offset, partition) => Math.max(offset, floor[partition] ?? 0))
    const startOf = first.map((_, partition) => starts[partition] ?? 0)
    if (first.some((offset, partition) => offset > startOf[partition]!)) return { ...erased, isLeft: true }
    const count = (await topicOffsets(kafka, topic))!.offsets.reduce((sum, end, at) => sum + end - (first[at] ?? 0), 0)
    const ledger = new Ledger(this.#ports.openScratch(join(kafka.directory, 'stale-keys')), count)
    const mentions = new Mentions(this.source, this.read, codec, ledger)
    try {
      await this.#scan(mentions, first, startOf, 0)
      if (mentions.earlierForms.size > 0) {
        await this.#scan(mentions, startOf, await this.#watch(mentions), 1)
        for await (const groups of ledger.groups()) {
          if (groups.length > 0 && !this.read.hasTombstones && mentions.model === undefined)
            return { reason: 'its deletes are neither tombstones nor change events.', isLeft: true }
          while (groups.length > 0) await this.#deleteSome(groups, mentions, ledger)
          if (this.#moved.length === 0) continue
          this.#hasMoved = true
          await kafka.pause(REPEAT_DELAY_MS, kafka.stopping)
          await this.#write(this.#moved, (group) => this.#copiesOf(group, ledger))
        }
        if (this.#failure) throw this.#failure.error
      }
    } finally {
      this.#watching = undefined
      ledger.close()
    }
    if (this.#unknownCount > 0)
      return { reason: `the topic does not show whether it wrote ${this.#unknownCount} of the keys.`, isLeft: true }
    if (this.#isRekeyed) return { reason: REKEYED }
    if (this.#hasMoved) return { reason: MOVED }
    if (this.#isUnannounced && mentions.hasKeylessRows)
      return { reason: 'it has no key, and its truncate was dropped.' }
    return first.some((offset, partition) => offset > (floor[partition] ?? 0)) ? erased : {}
  }

  /** Returns the offsets from which `note` sees every record. */
  async #watch(mentions: Mentions): Promise<readonly number[]> {
    const { kafka, producer, inTurn } = this.#ports
    await inTurn(async () => {
      this.#watching = mentions
      await producer.flush()
      return []
    })
    return (await topicOffsets(kafka, this.read.topic))!.offsets
  }

  async #scan(mentions: Mentions, starts: readonly number[], ends: readonly number[], rank: number): Promise<void> {
    const { kafka } = this.#ports
    const { topic, topicId } = this.read
    const consumer = new Consumer(kafka, {
      readCommitted: true,
      fetchBytesMax: FETCH_BYTES_MAX,
      topicIds: new Map([[topic, topicId]]),
      endOf: ({ partition }) => ends[partition]!,
      outOfRange: (position) => {
        throw new Error(`Offset ${position.offset} of ${partitionText(position)} is no longer in the topic.`)
      }
    })
    const positions = ends.map((_, partition) => ({ topic, partition, offset: starts[partition] ?? 0 }))
    for await (const fetched of consumer.readToEnd(positions)) {
      for (const { origins } of rawBatches([fetched])) {
        for (const { record, partition, offset } of origins)
          if (offset < ends[partition]!) await mentions.add(record, partition, rank)
        // Lets the stream continue.
        await kafka.pause(0)
      }
    }
    kafka.stopping.throwIfAborted()
  }

  /** Takes groups from the list. Whether their keys are still stale is decided in the writer's turn. */
  async #deleteSome(groups: KeyGroup[], mentions: Mentions, ledger: Ledger): Promise<void> {
    const events = new Map<Mention, Uint8Array | null>()
    const chunk = groups.splice(-CHUNK.keys)
    for (const group of chunk) for (const stale of group.stale) events.set(stale, await this.#eventOf(stale, mentions))
    await this.#write(chunk, (group) => this.#recordsOf(group, events, mentions, ledger))
  }

  /** Empties the list. */
  async #write(chunk: KeyGroup[], recordsOf: (group: KeyGroup) => PlacedRecord[]): Promise<void> {
    while (chunk.length > 0) {
      await this.#ports.inTurn(() => {
        if (this.#failure) throw this.#failure.error
        const records: PlacedRecord[] = []
        for (let bytes = 0; chunk.length > 0 && bytes < CHUNK.bytes;) {
          for (const record of recordsOf(chunk.pop()!)) {
            records.push(record)
            bytes += record.bytes
          }
        }
        return this.#announced(records)
      })
    }
  }

  async #eventOf({ key, form }: Mention, mentions: Mentions): Promise<Uint8Array | null> {
    const { model, currentForm = form } = mentions
    // If only the key's schema has changed, the row was not deleted.
    if (model === undefined || (form !== currentForm && this.read.hasTombstones)) return null
    const decoded = await mentions.decode('key', Buffer.from(key, 'base64'))
    if (decoded === undefined) return null
    return this.#ports.codec.value.encode(this.read.topic, model.schema, deleteEvent(model, decoded, this.#timestamp))
  }

  #recordsOf(group: KeyGroup, events: Map<Mention, Uint8Array | null>, mentions: Mentions, ledger: Ledger) {
    const records: PlacedRecord[] = []
    const add = (stale: Mention, content: Content) => records.push(this.#placed(stale, content))
    const deletion = { headers: [staleKeyHeader(this.source, this.read)], timestamp: this.#timestamp }
    for (const stale of group.stale) {
      const owner = mentions.ownership.settled(stale.owner!)
      if (owner === 'unknown') this.#unknownCount++
      if (owner !== 'own') continue
      this.#isRekeyed ||= group.twins.length === 0 && !mentions.isCovered(stale.form)
      const event = events.get(stale)
      if (event) add(stale, { ...deletion, value: event })
      if (this.read.hasTombstones) add(stale, { ...deletion, value: null })
    }
    if (records.length === 0) return records
    if (group.twins.some((twin) => records.some(({ partition }) => partition !== twin.partition)))
      this.#moved.push(group)
    return [...records, ...this.#copiesOf(group, ledger)]
  }

  /** A reader that decodes keys loses the current row with the old key, so the row is written again. */
  #copiesOf({ twins }: KeyGroup, ledger: Ledger): PlacedRecord[] {
    // The row would count as a part of the later read, which may not have it.
    if (this.isSuperseded && twins.length > 0) throw new Superseded()
    const timestamp = this.#ports.kafka.clock.wallMs()
    return twins.map((twin) => this.#placed(twin, { ...ledger.copyOf(twin), timestamp }))
  }

  #placed({ key, partition }: Mention, content: Content): PlacedRecord {
    const record = { key: Buffer.from(key, 'base64'), ...content }
    return { ...record, topic: this.read.topic, partition, bytes: sizeOf(record) }
  }

  /** A database sink removes rows by itself, also those that the topic no longer has, once it hears of the read. */
  #announced(records: PlacedRecord[]): PlacedRecord[] {
    const [first, ...rest] = records
    if (first === undefined || !this.#isUnannounced || this.isSuperseded) return records
    this.#isUnannounced = false
    this.#ports.onAnnounced()
    const { topicId, starts } = this.read
    const marks = headersOfRead({ source: this.source, isFirst: true, range: { topicId, starts, isComplete: true } })
    return [{ ...first, headers: [...(first.headers ?? []), ...marks] }, ...rest]
  }
}
