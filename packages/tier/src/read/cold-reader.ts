import { asError, Offset, type TimestampMs } from '@gregor/base'
import { type LogRead, OffsetOutOfRangeError, type PartitionLog, type TimestampedOffset } from '@gregor/log'
import type { ColdRecords } from '@gregor/replication'
import { BucketError } from '../bucket.ts'
import type { Catalog } from '../catalog.ts'
import type { Link } from '../core/chain.ts'
import type { TierServices } from '../services.ts'
import { CHUNK_BYTES } from './chunk-cache.ts'
import { findMaxTimestamp, findTimestamp } from './find-time.ts'
import { type OpenObject, positionBefore, readObject, SEEK_BYTES } from './object-reader.ts'

export interface ColdReaderOptions {
  readonly services: TierServices
  readonly log: PartitionLog
  readonly catalog: Catalog
  /** Lists the bucket. */
  readonly list: () => Promise<void>
  /** Undefined = a read has worked again. */
  readonly onProblem: (error: Error | undefined) => void
}

/** What must be in the cache before a fetch reads. A larger fetch gets more if more is there. */
const READY_BYTES = 1024 * 1024
/** A reader that goes on in order has so much fetched ahead, from so many objects at most. */
const AHEAD = { bytes: 4 * CHUNK_BYTES, objects: 5 }
/** After a failure nothing is fetched for so long, however many consumers ask. */
const FAILURE_PAUSE_MS = 1000
/** A list is not repeated sooner because of records that it lacks. */
const RELIST_MS = 10_000
/** Readers of a partition whose next offsets are remembered. */
const READERS_MAX = 64

/** Reads the records of a partition that only the tier has. */
export class ColdReader implements ColdRecords {
  readonly #options: ColdReaderOptions
  /** Where the last reads have ended. */
  readonly #nextOffsets = new Set<number>()
  #pause: Promise<void> | undefined
  #listedMs = -Infinity

  constructor(options: ColdReaderOptions) {
    this.#options = options
  }

  get waitMs(): number {
    return this.#options.services.settings['remote.fetch.max.wait.ms']
  }

  prepare(from: Offset): Promise<void> | undefined {
    if (this.#isReady(from)) return undefined
    return this.#pause ?? this.#load(from).catch((error: unknown) => this.#failed(asError(error)))
  }

  async read(from: Offset, options: Parameters<ColdRecords['read']>[1]): Promise<LogRead> {
    const { log, services, onProblem } = this.#options
    try {
      const read = await this.#read(from, options)
      services.meters.of(log.identity.topic).fetchBytes.inc(read.records.length)
      onProblem(undefined)
      return read
    } catch (error) {
      if (from < log.logStartOffset) throw new OffsetOutOfRangeError(log.identity.topic, from, log)
      void this.#failed(asError(error))
      // The consumer asks again, and then waits for `prepare`.
      if (error instanceof BucketError) return { records: Buffer.alloc(0), nextOffset: from }
      throw error
    }
  }

  offsetForTimestamp(timestampMs: TimestampMs): Promise<TimestampedOffset | undefined> {
    return this.#lookUp((chain) => findTimestamp(chain, this.#open, timestampMs))
  }

  maxTimestampOffset(): Promise<TimestampedOffset | undefined> {
    return this.#lookUp((chain) => findMaxTimestamp(chain, this.#open))
  }

  /** Also when the records are known to be missing, which `read` tells. */
  #isReady(from: number): boolean {
    const { catalog, services } = this.#options
    const [link] = catalog.linksFrom(from, 1)
    if (link === undefined) return catalog.isListed && services.ports.clock.monotonicMs() - this.#listedMs < RELIST_MS
    const footer = services.footers.get(link.object)
    if (footer === undefined) return false
    const position = positionBefore(footer, from)
    const wanted = Math.min(SEEK_BYTES + READY_BYTES, link.object.recordBytes - position)
    return services.chunks.bytesFrom(link.object, position, wanted) === wanted
  }

  async #load(from: number): Promise<void> {
    const { catalog, services } = this.#options
    if (catalog.linksFrom(from, 1).length === 0) await this.#list()
    const [link] = catalog.linksFrom(from, 1)
    if (link === undefined) return
    const { object } = link
    // A small object is one chunk, which need not wait for the footer.
    if (object.recordBytes <= CHUNK_BYTES) services.chunks.loadAhead(object, 0, CHUNK_BYTES)
    const position = positionBefore(await services.footers.load(object), from)
    await services.chunks.load(object, position, SEEK_BYTES + READY_BYTES)
  }

  async #list(): Promise<void> {
    await this.#options.list()
    this.#listedMs = this.#options.services.ports.clock.monotonicMs()
  }

  #failed(error: Error): Promise<void> {
    const { services, log, onProblem } = this.#options
    services.meters.of(log.identity.topic).fetchErrors.inc()
    onProblem(error)
    this.#pause ??= this.#rest(error instanceof BucketError && error.fault === 'missing')
    return this.#pause
  }

  /** Another leader may have deleted an object that is missing, and one with the same records may be there (redpanda#15422). */
  async #rest(listsAgain: boolean): Promise<void> {
    await new Promise<void>((resolve) => void this.#options.services.ports.scheduler.after(FAILURE_PAUSE_MS, resolve))
    if (listsAgain) await this.#list().catch(() => {})
    this.#pause = undefined
  }

  async #read(from: number, options: Parameters<ColdRecords['read']>[1]): Promise<LogRead> {
    const { catalog, services, log } = this.#options
    const links = catalog.linksFrom(from, AHEAD.objects)
    const [link] = links
    if (link === undefined) throw new Error(missingRecords(log, catalog, from))
    const open = await this.#open(link)
    const position = positionBefore(open.footer, from)
    const atHand = services.chunks.bytesFrom(link.object, position, SEEK_BYTES + options.maxBytes) - SEEK_BYTES
    const maxBytes = Math.min(options.maxBytes, Math.max(READY_BYTES, atHand))
    const read = await readObject(open, {
      ...options,
      fromOffset: from,
      upTo: Math.min(options.upTo, link.endOffset),
      maxBytes
    })
    if (read.records.length === 0 && read.nextOffset >= link.endOffset) {
      // Compaction has left a gap at the end of the object.
      const next = Offset(link.endOffset)
      return next < log.localStartOffset ? this.#read(next, options) : log.read(next, options)
    }
    if (this.#nextOffsets.delete(from)) this.#readAhead(links, position + read.records.length)
    this.#remember(read.nextOffset)
    if (options.withAborted !== true) return read
    return {
      ...read,
      aborted: open.footer.aborted.filter(
        ({ firstOffset, lastOffset }) => lastOffset >= from && firstOffset < read.nextOffset
      )
    }
  }

  #remember(nextOffset: number): void {
    this.#nextOffsets.add(nextOffset)
    if (this.#nextOffsets.size > READERS_MAX) this.#nextOffsets.delete(this.#nextOffsets.values().next().value!)
  }

  #readAhead(links: readonly Link[], position: number): void {
    const { services, log } = this.#options
    // What is fetched ahead must not push out what is read now.
    let left = Math.min(AHEAD.bytes, services.chunks.bytesMax / 4)
    for (const [index, { object, fromOffset }] of links.entries()) {
      if (left <= 0 || fromOffset >= log.localStartOffset) return
      const from = index === 0 ? position : 0
      services.footers.load(object).catch(() => {})
      services.chunks.loadAhead(object, from, left)
      left -= object.recordBytes - from
    }
  }

  readonly #open = async ({ object }: Link): Promise<OpenObject> => {
    const { footers, chunks } = this.#options.services
    return {
      object,
      footer: await footers.load(object),
      read: (position, length) => chunks.read(object, position, length)
    }
  }

  /** Rejects when it takes longer than remote.list.offsets.request.timeout.ms. */
  async #lookUp<Found>(find: (chain: readonly Link[]) => Promise<Found>): Promise<Found> {
    const { catalog, services, log } = this.#options
    const search = async (): Promise<Found> => {
      if (catalog.endOffset < log.localStartOffset) await this.#list()
      if (catalog.endOffset < log.localStartOffset) throw new Error(missingRecords(log, catalog, catalog.endOffset))
      return find(catalog.chain.filter(({ fromOffset }) => fromOffset < log.localStartOffset))
    }
    const timeoutMs = services.settings['remote.list.offsets.request.timeout.ms']
    return new Promise((resolve, reject) => {
      const late = (): void =>
        reject(new BucketError('unavailable', `the bucket did not answer within ${timeoutMs} ms`))
      const timer = services.ports.scheduler.after(timeoutMs, late)
      void search()
        .then(resolve, reject)
        .finally(() => timer.cancel())
    })
  }
}

/** What an operator is told of records that neither tier has. */
export function missingRecords(log: PartitionLog, { chain }: Catalog, offset: number): string {
  const next = Math.min(
    chain.find(({ fromOffset }) => fromOffset > offset)?.fromOffset ?? Infinity,
    log.localStartOffset
  )
  return `the bucket lacks offsets ${offset} to ${next - 1}. Check its name, its prefix and its lifecycle rules. If the records are lost, \`gregor topics trim\` lets the log start at ${next}`
}
