import type { PartitionLog } from '@gregor/log'
import { type Bucket, listAll } from './bucket.ts'
import { agreesUpTo, chainOf, endOfChain, type Link, linkIndexFor } from './core/chain.ts'
import { parseObject, partitionPrefix, type TierObject } from './core/object-keys.ts'
import type { Footers } from './read/footers.ts'

/** The objects of one partition, as its leader knows them. The bucket itself is the list, so the two cannot disagree for long. */
export class Catalog {
  readonly #bucket: Pick<Bucket, 'list'>
  readonly #footers: Footers
  readonly #log: PartitionLog
  /** By key, each with the end of what it shares with the log. Undefined until the first list. */
  #objects: Map<string, Omit<Link, 'fromOffset'>> | undefined
  #chain: { readonly startOffset: number; readonly links: readonly Link[] } | undefined
  #listing: Promise<void> | undefined
  /** What this leader has changed since the present list began. */
  #changes: ((objects: Map<string, Omit<Link, 'fromOffset'>>) => void)[] = []

  constructor(bucket: Pick<Bucket, 'list'>, footers: Footers, log: PartitionLog) {
    this.#bucket = bucket
    this.#footers = footers
    this.#log = log
  }

  get isListed(): boolean {
    return this.#objects !== undefined
  }

  get objects(): TierObject[] {
    return Array.from(this.#objects?.values() ?? [], ({ object }) => object)
  }

  /** What the objects have of the log, from its start on. */
  get chain(): readonly Link[] {
    const startOffset = this.#log.logStartOffset
    if (this.#chain?.startOffset !== startOffset) {
      this.#chain = { startOffset, links: chainOf([...(this.#objects?.values() ?? [])], startOffset) }
    }
    return this.#chain.links
  }

  /** The tier has all records from the log start up to here. */
  get endOffset(): number {
    return endOfChain(this.chain, this.#log.logStartOffset)
  }

  /** The link that has an offset, and some that follow. */
  linksFrom(offset: number, count: number): Link[] {
    const { chain } = this
    const at = linkIndexFor(chain, offset)
    return (chain[at]?.fromOffset ?? Infinity) > offset ? [] : chain.slice(at, at + count)
  }

  /** Callers share a list that is under way. */
  list(): Promise<void> {
    this.#listing ??= this.#list().finally(() => {
      this.#listing = undefined
      this.#changes = []
    })
    return this.#listing
  }

  /** An object of this log. */
  add(object: TierObject): void {
    this.#change((objects) => objects.set(object.key, { object, endOffset: object.endOffset }))
  }

  remove({ key }: TierObject): void {
    this.#change((objects) => objects.delete(key))
  }

  async #list(): Promise<void> {
    const log = this.#log
    const objects = new Map<string, Omit<Link, 'fromOffset'>>()
    for (const listed of await listAll(this.#bucket, partitionPrefix(log.identity))) {
      const object = parseObject(listed)
      if (object === undefined) continue
      const isNeeded = object.endOffset > log.logStartOffset
      const endOffset = isNeeded
        ? (agreesUpTo(object, log) ?? agreesUpTo(object, log, (await this.#footers.load(object)).epochs)!)
        : object.endOffset
      objects.set(object.key, { object, endOffset })
    }
    for (const change of this.#changes) change(objects)
    this.#objects = objects
    this.#chain = undefined
  }

  #change(change: (objects: Map<string, Omit<Link, 'fromOffset'>>) => void): void {
    if (this.#listing !== undefined) this.#changes.push(change)
    if (this.#objects !== undefined) change(this.#objects)
    this.#chain = undefined
  }
}
