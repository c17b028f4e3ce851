import type { PartitionLog } from '@gregor/log'
import { listAll } from '@gregor/s3'
import { agreesUpTo, endOfChain, type Link, linkIndexFor } from './core/chain.ts'
import { type Lineage, lineageOf, type Shared, trustedChain } from './core/lineage.ts'
import { parseObject, partitionPrefix, type TierObject } from './core/object-keys.ts'
import { endsLikeLog } from './read/compare-object.ts'
import type { TierServices } from './services.ts'

/** The leader's view of a partition's objects. It is built from bucket listings, so it is never stale for long. */
export class Catalog {
  readonly #services: TierServices
  readonly #log: PartitionLog
  /**
   * The objects, indexed by key. Each entry includes the offset up to which the object matches the log. Undefined until
   * the objects have been listed for the first time.
   */
  #objects: Map<string, Shared> | undefined
  #chain: { readonly startOffset: number; readonly links: readonly Link[] } | undefined
  #listing: Promise<void> | undefined
  /** Changes that this leader has made since the current listing started. */
  #changes: ((objects: Map<string, Shared>) => void)[] = []

  constructor(services: TierServices, log: PartitionLog) {
    this.#services = services
    this.#log = log
  }

  get isListed(): boolean {
    return this.#objects !== undefined
  }

  get objects(): TierObject[] {
    return Array.from(this.#objects?.values() ?? [], ({ object }) => object)
  }

  /** The objects with records that the log has replaced, for example after a restore from a disk backup. */
  get discarded(): TierObject[] {
    const isDiscarded = ({ object, lineage, endOffset }: Shared): boolean =>
      lineage === 'discarded' || (lineage === 'own' && endOffset < object.endOffset)
    return [...(this.#objects?.values() ?? [])].filter(isDiscarded).map(({ object }) => object)
  }

  /** The parts of objects that make up the log, from the log start offset onward. */
  get chain(): readonly Link[] {
    const startOffset = this.#log.logStartOffset
    if (this.#chain?.startOffset !== startOffset) {
      this.#chain = { startOffset, links: trustedChain([...(this.#objects?.values() ?? [])], startOffset) }
    }
    return this.#chain.links
  }

  /** The bucket has all records from the log start offset up to this offset. */
  get endOffset(): number {
    return endOfChain(this.chain, this.#log.logStartOffset)
  }

  /** Returns up to `count` links, starting with the link that contains `offset`. */
  linksFrom(offset: number, count: number): Link[] {
    const { chain } = this
    const at = linkIndexFor(chain, offset)
    return (chain[at]?.fromOffset ?? Infinity) > offset ? [] : chain.slice(at, at + count)
  }

  /** Concurrent callers share the listing in progress. */
  list(): Promise<void> {
    this.#listing ??= this.#list().finally(() => {
      this.#listing = undefined
      this.#changes = []
    })
    return this.#listing
  }

  add(object: TierObject): void {
    this.#change((objects) => objects.set(object.key, { object, lineage: 'own', endOffset: object.endOffset }))
  }

  remove({ key }: TierObject): void {
    this.#change((objects) => objects.delete(key))
  }

  async #list(): Promise<void> {
    const { lists, histories } = this.#services
    const { identity } = this.#log
    const listed = await listAll(lists, partitionPrefix(identity))
    const history = histories.of(identity.topicId)
    const objects = new Map<string, Shared>()
    for (const object of listed.flatMap((one) => parseObject(one) ?? [])) {
      const lineage = lineageOf(object, history)
      objects.set(object.key, { object, lineage, endOffset: await this.#sharedEnd(object, lineage) })
    }
    for (const change of this.#changes) change(objects)
    const before = this.discarded.length
    this.#objects = objects
    this.#chain = undefined
    const { length } = this.discarded
    if (length <= before) return
    this.#services.ports.logger.warn(
      { partition: `${identity.topic}-${identity.partition}`, objects: length },
      'the bucket has records that are no longer part of the log. They are not served, and stay until retention deletes them'
    )
  }

  async #sharedEnd(object: TierObject, lineage: Lineage): Promise<number> {
    const log = this.#log
    if (lineage === 'discarded' || object.endOffset <= log.logStartOffset) return object.endOffset
    const endOffset =
      agreesUpTo(object, log) ?? agreesUpTo(object, log, (await this.#services.footers.load(object)).epochs)!
    // A leader has already verified or uploaded the records up to this offset, so no comparison is needed.
    const checkedEnd = Math.max(log.localStartOffset, log.tierEndOffset)
    if (lineage === 'own' || endOffset <= Math.max(checkedEnd, object.baseOffset)) return endOffset
    return (await endsLikeLog(this.#services, { object, endOffset }, log)) ? endOffset : checkedEnd
  }

  #change(change: (objects: Map<string, Shared>) => void): void {
    if (this.#listing !== undefined) this.#changes.push(change)
    if (this.#objects !== undefined) change(this.#objects)
    this.#chain = undefined
  }
}
