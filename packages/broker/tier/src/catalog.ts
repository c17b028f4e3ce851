import type { PartitionLog } from '@gregor/log'
import { listAll } from './bucket.ts'
import { agreesUpTo, endOfChain, type Link, linkIndexFor } from './core/chain.ts'
import { type Lineage, lineageOf, type Shared, trustedChain } from './core/lineage.ts'
import { parseObject, partitionPrefix, type TierObject } from './core/object-keys.ts'
import { endsLikeLog } from './read/compare-object.ts'
import type { TierServices } from './services.ts'

/** The objects of one partition, as its leader knows them. The bucket itself is the list, so the two cannot disagree for long. */
export class Catalog {
  readonly #services: TierServices
  readonly #log: PartitionLog
  /** By key, each with the end of what it shares with the log. Undefined until the first list. */
  #objects: Map<string, Shared> | undefined
  #chain: { readonly startOffset: number; readonly links: readonly Link[] } | undefined
  #listing: Promise<void> | undefined
  /** What this leader has changed since the present list began. */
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

  /** What the objects have of the log, from its start on. */
  get chain(): readonly Link[] {
    const startOffset = this.#log.logStartOffset
    if (this.#chain?.startOffset !== startOffset) {
      this.#chain = { startOffset, links: trustedChain([...(this.#objects?.values() ?? [])], startOffset) }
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
    this.#objects = objects
    this.#chain = undefined
  }

  async #sharedEnd(object: TierObject, lineage: Lineage): Promise<number> {
    const log = this.#log
    if (lineage === 'discarded' || object.endOffset <= log.logStartOffset) return object.endOffset
    const endOffset =
      agreesUpTo(object, log) ?? agreesUpTo(object, log, (await this.#services.footers.load(object)).epochs)!
    // Up to here some leader has found the right records in the bucket, or uploaded them. Its own objects take precedence.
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
