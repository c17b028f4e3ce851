import { join } from 'node:path'
import { asError, sizeText, type Timer } from '@gregor/base'
import { type HttpNode, type Part, stops, topicConfigOf } from '@gregor/http'
import { errors } from '../errors.ts'
import { openLevelKeyStore } from '../io/level-key-store.ts'
import { tableRange } from './entries.ts'
import type { Entry, KeyStore } from './key-store.ts'
import { Table } from './table.ts'

const TABLES_MAX = 500
const IDLE_MS_MAX = 24 * 3_600_000
const REVIEW_EVERY_MS = 30_000
const MEASURE_EVERY_BYTES = 1 << 20

/** The tables that this broker follows. They share one store, so that memory use does not grow with their number. */
export class Tables {
  readonly #node: HttpNode
  readonly #openStore: () => Promise<KeyStore>
  /** Ordered from least to most recently used. */
  readonly #open = new Map<string, { readonly table: Table; readonly usedAtMs: number }>()
  readonly #unsubscribe: () => void
  #store: Promise<KeyStore> | undefined
  /** Tables are removed one at a time, so that removals use only one thread of the pool that is shared with log I/O. */
  #removals: Promise<void> = Promise.resolve()
  #timer: Timer
  #nextNumber = 0
  #unmeasuredBytes = 0

  constructor(node: HttpNode, openStore: () => Promise<KeyStore>) {
    this.#node = node
    this.#openStore = openStore
    this.#timer = node.scheduler.after(REVIEW_EVERY_MS, this.#review)
    this.#unsubscribe = node.metadata.onDelta(({ removedTopics, partitions }) => {
      for (const { name } of removedTopics) this.#drop(name, 'was deleted')
      for (const { before, after } of partitions) {
        const isUnclean =
          before !== undefined &&
          after.leader >= 0 &&
          after.leader !== before.leader &&
          ![...before.isr, ...before.elr].includes(after.leader)
        if (isUnclean) this.#drop(after.topic, 'may have lost records in an unclean election')
      }
    })
  }

  /** Starts to follow the topic if this is its first lookup. */
  async of(topic: string): Promise<Table> {
    const store = await this.#storeOrFail()
    if (this.#node.stopping.aborted) throw stops(this.#node)
    const table = this.#open.get(topic)?.table ?? this.#follow(topic, store)
    this.#open.delete(topic)
    this.#open.set(topic, { table, usedAtMs: this.#node.clock.monotonicMs() })
    if (this.#open.size > TABLES_MAX) this.#drop(this.#open.keys().next().value!, 'made room for another table')
    return table
  }

  async close(): Promise<void> {
    this.#timer.cancel()
    this.#unsubscribe()
    const tables = [...this.#open.values()]
    this.#open.clear()
    for (const { table } of tables) table.close(stops(this.#node))
    await Promise.all(tables.map(({ table }) => table.ended))
    await (await this.#store)?.destroy()
  }

  async #storeOrFail(): Promise<KeyStore> {
    try {
      return await (this.#store ??= this.#openStore())
    } catch (error) {
      this.#store = undefined
      throw errors.kafkaFailed(`This broker cannot create its cache of tables: ${asError(error).message}.`)
    }
  }

  async #write(store: KeyStore, entries: readonly Entry[]): Promise<void> {
    await store.put(entries)
    for (const [key, value] of entries) this.#unmeasuredBytes += key.length + value.length
    if (this.#unmeasuredBytes < MEASURE_EVERY_BYTES) return
    this.#unmeasuredBytes = 0
    const bytesMax = this.#node.config.values['gregor.tables.max.bytes']
    if ((await store.sizeBytes()) <= bytesMax) return
    const live = Array.from(this.#open.values(), ({ table }) => table).filter(({ failure }) => failure === undefined)
    const sizes: number[] = []
    for (const { number } of live) sizes.push(await store.sizeBytes(tableRange(number)))
    if (sizes.reduce((sum, bytes) => sum + bytes, 0) <= bytesMax) return
    const problem = `The tables on broker ${this.#node.nodeId} need more than ${sizeText(bytesMax)}, and this one is the largest.`
    live[sizes.indexOf(Math.max(...sizes))]!.close(errors.kafkaFailed(`${problem} Raise gregor.tables.max.bytes.`))
  }

  #follow(topic: string, store: KeyStore): Table {
    const write = (entries: readonly Entry[]): Promise<void> => this.#write(store, entries)
    const table = new Table(topic, this.#nextNumber++, { node: this.#node, store, write })
    void table.ended.then(() => this.#remove(table, store))
    return table
  }

  #remove({ topic, number }: Table, store: KeyStore): void {
    const { stopping, logger } = this.#node
    this.#removals = this.#removals
      .then(() => (stopping.aborted ? undefined : store.clear(tableRange(number))))
      .catch((error: unknown) => {
        if (!stopping.aborted) logger.warn({ err: error, topic }, 'cannot remove a cached table')
      })
  }

  /**
   * A table that has failed is kept until the next periodic review, so that repeated lookups do not each read the topic
   * again.
   */
  readonly #review = (): void => {
    const nowMs = this.#node.clock.monotonicMs()
    for (const [topic, { table, usedAtMs }] of this.#open) {
      // If the log cleaner removed a tombstone before the table read it, the table would keep the deleted key forever.
      const tombstoneMs = Math.max(topicConfigOf(this.#node, topic)['delete.retention.ms'], 4 * REVIEW_EVERY_MS)
      if (table.failure !== undefined || nowMs - usedAtMs > IDLE_MS_MAX) this.#drop(topic, 'is no longer followed')
      else if (table.progress.isStalled(nowMs - tombstoneMs + REVIEW_EVERY_MS)) this.#drop(topic, 'must be read again')
      else table.check()
    }
    this.#timer = this.#node.scheduler.after(REVIEW_EVERY_MS, this.#review)
  }

  #drop(topic: string, why: string): void {
    this.#open.get(topic)?.table.close(errors.unavailable(`The table ${topic} ${why}. Try again.`))
    this.#open.delete(topic)
  }
}

export const tables: Part<Tables> = {
  open: (node) => new Tables(node, () => openLevelKeyStore(join(node.cacheDirectory, 'tables'))),
  close: (state) => state.close()
}
