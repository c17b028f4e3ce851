import { entryOf } from '@gregor/base'
import { TableError } from '../../../kit/index.ts'
import { fieldsOf, isCopy, settleColumns } from '../evolution/follow-columns.ts'
import { isSameKey, keyOf } from '../evolution/follow-key.ts'
import type { FactOf, Feed } from '../facts.ts'
import { noteRows } from '../fill/identity.ts'
import { guardedAmong, referencesTo } from '../references.ts'
import { type Change, isWrite } from '../rows/changes.ts'
import type { Shape } from '../rows/shapes.ts'
import { KeySet } from './key-set.ts'
import { confirmSole, type Removal, Superseded, TopicCursor } from './read-records.ts'

/** The tasks wait while this many rows are deleted. */
const CHUNK_ROWS = 5000

/**
 * Deletes the rows of a table with a key that the topic has not mentioned since the read began. Every partition has
 * passed that point, so no older record can bring such a row back.
 */
export class Sweep {
  readonly #removal: Removal
  readonly #key: readonly string[]
  readonly #hasKey = new WeakMap<Shape, boolean>()
  readonly #fields = new Map<string, FactOf<'column'>>()

  constructor(removal: Removal, key: readonly string[]) {
    this.#removal = removal
    this.#key = key
  }

  /** Returns why rows may remain. */
  async run(): Promise<string | undefined> {
    const { database, memory, read } = this.#removal
    const foreign = memory.foreignRows(read, database)
    const reason = await (foreign === undefined ? this.#sweepAll() : this.#sweepOwn(foreign))
    if (reason === undefined)
      await memory.add([{ kind: 'swept', topic: read.topic, source: read.source, ...read.range }])
    return reason
  }

  async #sweepAll(): Promise<string | undefined> {
    const keys = await KeySet.create(this.#removal, this.#key)
    await keys.addAll()
    await confirmSole(this.#removal)
    const reason = await this.#deleteUnmentioned(keys)
    if (reason === undefined) await this.#settle()
    return reason
  }

  /** The table may have rows from elsewhere, so a row is deleted only if the topic shows that it came from this source. */
  async #sweepOwn(foreign: string): Promise<string | undefined> {
    const { memory, read } = this.#removal
    const own = await KeySet.create(this.#removal, this.#key)
    const isTraced = await this.#addEarlierKeys(own)
    const reason = await this.#deleteUnmentioned(own)
    if (reason !== undefined) return reason
    if (memory.isShared(read.topic))
      return isTraced ? undefined : `the topic no longer shows which rows it wrote, and ${foreign}`
    const rest = await KeySet.create(this.#removal, this.#key)
    await rest.addAll()
    await this.#removeMentioned(rest, new TopicCursor(this.#removal), await this.#topicEnds())
    const count = await rest.size()
    const left = `${count} of its rows ${count === 1 ? 'is' : 'are'} not in the source, but ${foreign}`
    if (count > 0 && !isTraced) throw new TableError(left)
    if (count > 0) return left
    await memory.remove(memory.all('earlier'))
    await this.#settle()
    return undefined
  }

  /** Adds the keys that this source left in the table before the read. Returns false if some may be missing. */
  async #addEarlierKeys(keys: KeySet): Promise<boolean> {
    const { history, memory, read } = this.#removal
    const swept = memory
      .all('swept', read.topic)
      .find(({ source, topicId }) => source === read.source && topicId === read.topicId)
    const retained = (await history.bounds(read.topic)).starts
    const starts = retained.map((offset, partition) => Math.max(offset, swept?.starts[partition] ?? 0))
    const writers = memory.all('writer', read.topic)
    let isTraced =
      starts.every((offset, partition) => offset === (swept?.starts[partition] ?? 0)) &&
      (swept !== undefined || writers.every(({ topicId }) => topicId === read.topicId))
    const isMixed = memory.isMixed(read.topic)
    const ofSource = new Map<Feed, boolean>()
    const isOwn = ({ feed, action }: Change): boolean => {
      if (!isMixed || action === 'delete') return true
      if (feed.source === '' && feed.origin === '') isTraced = false
      return entryOf(ofSource, feed, () => memory.isOf(read.source, feed))
    }
    for await (const changes of new TopicCursor(this.#removal, starts).until(read.range.starts)) {
      if (changes.some((change) => isWrite(change) && !this.#isOfKey(change))) isTraced = false
      await keys.apply(changes.filter((change) => this.#isOfKey(change) && isOwn(change)))
    }
    // Compaction replaces the earlier records of a key with the source's delete.
    for await (const deletes of new TopicCursor(this.#removal).until(await this.#topicEnds(), true))
      await keys.apply(deletes.filter((one) => this.#isOfKey(one)).map((one) => ({ ...one, action: 'write' })))
    await keys.analyze()
    return isTraced
  }

  async #deleteUnmentioned(keys: KeySet): Promise<string | undefined> {
    const removal = this.#removal
    const { database, memory, table, turns } = removal
    if ((await keys.size()) === 0) return undefined
    const cursor = new TopicCursor(removal)
    // Compaction may have left a key only in a record that the sink has not reached yet.
    await this.#removeMentioned(keys, cursor, await this.#topicEnds())
    if (cursor.isFilteredOut) return 'a transform drops the records of its snapshot.'
    const references = await referencesTo(database, table.name)
    for (let hasMore = (await keys.size()) > 0; hasMore;) {
      await this.#removeMentioned(keys, cursor, await removal.positions())
      hasMore = await turns.alone(async () => {
        await this.#removeMentioned(keys, cursor, await removal.positions())
        if (cursor.badCount > 0) return false
        const guarded = await guardedAmong(database, references, memory)
        await database.query('BEGIN')
        await removal.fence()
        const hadKeys = await keys.deleteRows(CHUNK_ROWS, guarded)
        await noteRows(database, table.name, memory)
        await database.commit()
        return hadKeys
      })
    }
    const isBlocked = cursor.badCount > 0 && (await keys.size()) > 0
    return isBlocked ? 'some records since its last snapshot are bad records, and their keys are unknown.' : undefined
  }

  async #removeMentioned(keys: KeySet, cursor: TopicCursor, ends: readonly number[]): Promise<void> {
    for await (const changes of cursor.until(ends)) {
      const writes = changes.filter(isWrite)
      if (!writes.every((change) => this.#isOfKey(change))) throw new Superseded()
      for (const shape of new Set(writes.map((change) => change.shape))) {
        const fields = isCopy(shape, this.#removal.memory) ? fieldsOf(this.#removal, shape) : []
        for (const field of fields) this.#fields.set(JSON.stringify(field), field)
      }
      await keys.apply(writes.map((change) => ({ ...change, action: 'delete' })))
    }
  }

  #settle(): Promise<void> {
    return settleColumns(this.#removal, [...this.#fields.values()], this.#removal.turns)
  }

  async #topicEnds(): Promise<readonly number[]> {
    return (await this.#removal.history.bounds(this.#removal.read.topic)).ends
  }

  #isOfKey({ shape }: Change): boolean {
    return entryOf(this.#hasKey, shape, () => isSameKey(keyOf(this.#removal, shape), this.#key))
  }
}
