import { asError, Offset, pause, type TimestampMs } from '@gregor/base'
import { type LogRead, OffsetOutOfRangeError, type PartitionLog, type TimestampedOffset } from '@gregor/log'
import type { ColdRecords } from '@gregor/replication'
import { BucketError, type ObjectRange } from '@gregor/s3'
import type { Catalog } from '../catalog.ts'
import { abortedIn } from '../core/aborted.ts'
import { type Link, withRealTimestamps } from '../core/chain.ts'
import { DamagedObjectError, type Footer } from '../core/footer.ts'
import { abortLeftOut } from '../core/left-out.ts'
import type { TierServices } from '../services.ts'
import { DamagedRecordsError } from './check-batches.ts'
import { CHUNK_BYTES } from './chunk-cache.ts'
import { findMaxTimestamp, findTimestamp } from './find-time.ts'
import { type OpenObject, positionAfter, positionBefore, readObject, SEEK_BYTES } from './object-reader.ts'

export interface ColdReaderOptions {
  readonly services: TierServices
  readonly log: PartitionLog
  readonly catalog: Catalog
  readonly list: () => Promise<void>
  /** Called with undefined when a read succeeds again. */
  readonly onProblem: (error: Error | undefined) => void
}

/** A fetch can proceed once this many bytes are cached. If it asks for more, it gets only what is already cached. */
const READY_BYTES = 1024 * 1024
/** The prefetch limits for a sequential reader: the number of bytes and the number of objects. */
const AHEAD = { bytes: 4 * CHUNK_BYTES, objects: 5 }
/** How long to pause all fetches from the bucket after a failure, no matter how many consumers are waiting. */
const FAILURE_PAUSE_MS = 1000
/** The minimum interval between bucket listings triggered by missing records. */
const RELIST_MS = 10_000
/**
 * How long the data that was loaded for a fetch remains available to that fetch, even after eviction. Without this
 * grace period, an overloaded cache would never serve any fetch.
 */
const LOADED_MS = 5000
/** The maximum number of readers per partition. It limits both the tracked offsets and the loads in progress. */
const READERS_MAX = 64

/** Reads a partition's records from the bucket after the local copies have been deleted. */
export class ColdReader implements ColdRecords {
  readonly #options: ColdReaderOptions
  /** The offsets at which recent reads ended. */
  readonly #nextOffsets = new Set<number>()
  /**
   * The loads that are in progress, keyed by offset. Loads are tracked because fetches poll many times per second,
   * whereas a request to an unresponsive bucket takes minutes to fail.
   */
  readonly #loading = new Map<number, Promise<void>>()
  /** The time at which each offset was loaded. An entry is removed when its offset is read. */
  readonly #loadedMs = new Map<number, number>()
  #pause: Promise<void> | undefined
  #listedMs = -Infinity
  /** The offset at which a read found a damaged object. Successful reads of other offsets do not clear the problem. */
  #damagedOffset: number | undefined

  constructor(options: ColdReaderOptions) {
    this.#options = options
  }

  get waitMs(): number {
    return this.#options.services.settings['remote.fetch.max.wait.ms']
  }

  prepare(from: Offset): Promise<void> | undefined {
    if (this.#isReady(from)) return undefined
    const inFlight = this.#pause ?? this.#loading.get(from)
    if (inFlight !== undefined) return inFlight
    if (this.#loading.size >= READERS_MAX) return this.#loading.values().next().value
    const loading = this.#load(from)
      .catch((error: unknown) => this.#failed(asError(error), from))
      .finally(() => this.#loading.delete(from))
    this.#loading.set(from, loading)
    return loading
  }

  async read(from: Offset, options: Parameters<ColdRecords['read']>[1]): Promise<LogRead> {
    const { log, services, onProblem } = this.#options
    this.#loadedMs.delete(from)
    try {
      const read = await this.#readIntact(from, options)
      services.meters.of(log.identity.topic).fetchBytes.inc(read.records.length)
      if (from <= (this.#damagedOffset ?? -1) && read.nextOffset > this.#damagedOffset!) this.#damagedOffset = undefined
      if (!this.#hasDamage) onProblem(undefined)
      return read
    } catch (error) {
      if (from < log.logStartOffset) throw new OffsetOutOfRangeError(log.identity.topic, from, log)
      void this.#failed(asError(error), from)
      // The consumer will fetch again and then wait in `prepare`.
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

  /** Also returns true if the records are known to be missing, so that `read` can report the error. */
  #isReady(from: number): boolean {
    const { catalog, services } = this.#options
    const [link] = catalog.linksFrom(from, 1)
    const nowMs = services.ports.clock.monotonicMs()
    if (link === undefined) return catalog.isListed && nowMs - this.#listedMs < RELIST_MS
    if (nowMs - (this.#loadedMs.get(from) ?? -Infinity) < LOADED_MS) return true
    const footer = services.footers.get(link.object)
    if (footer === undefined) return false
    const { position, length } = readyRange(link, footer, from)
    return services.chunks.bytesFrom(link.object, position, length) === length
  }

  async #load(from: number): Promise<void> {
    const { catalog, services } = this.#options
    if (catalog.linksFrom(from, 1).length === 0) await this.#list()
    const [link] = catalog.linksFrom(from, 1)
    if (link === undefined) return
    const { object } = link
    // A small object fits in one chunk, which can be fetched without waiting for the footer.
    if (object.recordBytes <= CHUNK_BYTES) services.chunks.loadAhead(object, 0, CHUNK_BYTES)
    const { position, length } = readyRange(link, await services.footers.load(object), from)
    await services.chunks.load(object, position, length)
    forgetOldest(this.#loadedMs.set(from, services.ports.clock.monotonicMs()))
  }

  async #list(): Promise<void> {
    await this.#options.list()
    this.#listedMs = this.#options.services.ports.clock.monotonicMs()
  }

  get #hasDamage(): boolean {
    return (this.#damagedOffset ?? -1) >= this.#options.log.logStartOffset
  }

  /** Clears the reported damage once the damaged object is below the log start offset. */
  forgetDeletedDamage(): void {
    if (this.#damagedOffset === undefined || this.#hasDamage) return
    this.#damagedOffset = undefined
    this.#options.onProblem(undefined)
  }

  #failed(error: Error, from: number): Promise<void> {
    const { services, log, onProblem } = this.#options
    this.#damagedOffset = error instanceof DamagedObjectError ? from : undefined
    services.meters.of(log.identity.topic).fetchErrors.inc()
    onProblem(error)
    this.#pause ??= this.#backOff(error instanceof BucketError && error.reason === 'missing')
    return this.#pause
  }

  /** Backs off. If an object was missing, lists the bucket again to find a replacement (redpanda#15422). */
  async #backOff(listsAgain: boolean): Promise<void> {
    await pause(this.#options.services.ports.scheduler, FAILURE_PAUSE_MS)
    if (listsAgain) await this.#list().catch(() => {})
    this.#pause = undefined
  }

  /** Fetches damaged data again, because the object may have been repaired or only the cached copy may be damaged. */
  async #readIntact(from: number, options: Parameters<ColdRecords['read']>[1]): Promise<LogRead> {
    const { catalog, services } = this.#options
    try {
      return await this.#read(from, options)
    } catch (error) {
      const [link] = error instanceof DamagedRecordsError ? catalog.linksFrom(error.offset, 1) : []
      if (link === undefined) throw error
      const { position, length } = readyRange(link, await services.footers.load(link.object), from)
      services.chunks.evict(link.object, position, length)
      return this.#read(from, options)
    }
  }

  async #read(from: number, options: Parameters<ColdRecords['read']>[1]): Promise<LogRead> {
    const { catalog, services, log } = this.#options
    const links = catalog.linksFrom(from, AHEAD.objects)
    const [link] = links
    if (link === undefined) throw new Error(missingRecords(log, catalog, from))
    const open = await this.#open(link)
    const position = positionBefore(open.footer, from)
    const available = services.chunks.bytesFrom(link.object, position, SEEK_BYTES + options.maxBytes) - SEEK_BYTES
    const maxBytes = Math.min(options.maxBytes, Math.max(READY_BYTES, available))
    const upTo = Math.min(options.upTo, link.endOffset)
    const read = await readObject(open, { ...options, fromOffset: from, upTo, maxBytes })
    if (read.records.length === 0 && read.nextOffset >= link.endOffset) {
      // Compaction has left a gap at the end of the object.
      const next = Offset(link.endOffset)
      return next < log.localStartOffset ? this.#read(next, options) : log.read(next, options)
    }
    if (this.#nextOffsets.delete(from)) this.#readAhead(links, position + read.records.length)
    forgetOldest(this.#nextOffsets.add(read.nextOffset))
    const { topicId, partition } = log.identity
    const leftOut = services.ports.image.origins.get(topicId)?.history?.leftOut?.[partition] ?? []
    if (options.withAborted !== true) return abortLeftOut(read, from, leftOut)
    const aborted = abortedIn(open.footer, log.mirror.history, { from, to: read.nextOffset })
    return abortLeftOut({ ...read, aborted }, from, leftOut)
  }

  #readAhead(links: readonly Link[], position: number): void {
    const { services, log } = this.#options
    // Prefetched data must not evict data that is being read.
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
    const footer = await footers.load(object)
    return { object, footer, read: (position, length) => chunks.read(object, position, length) }
  }

  /** Rejects if the lookup takes longer than remote.list.offsets.request.timeout.ms. */
  async #lookUp<Found>(find: (chain: readonly Link[]) => Promise<Found>): Promise<Found> {
    const { catalog, services, log } = this.#options
    const search = async (): Promise<Found> => {
      if (catalog.endOffset < log.localStartOffset) await this.#list()
      if (catalog.endOffset < log.localStartOffset) throw new Error(missingRecords(log, catalog, catalog.endOffset))
      const chain = catalog.chain.filter(({ fromOffset }) => fromOffset < log.localStartOffset)
      return find(withRealTimestamps(chain, log.tier))
    }
    const timeoutMs = services.settings['remote.list.offsets.request.timeout.ms']
    return new Promise((resolve, reject) => {
      const late = (): void =>
        reject(new BucketError('unavailable', `the bucket did not respond within ${timeoutMs} ms`))
      const timer = services.ports.scheduler.after(timeoutMs, late)
      void search()
        .then(resolve, reject)
        .finally(() => timer.cancel())
    })
  }
}

/** Returns the range that must be cached before `offset` can be read. The range always covers the entire batch. */
function readyRange({ object: { recordBytes } }: Link, footer: Footer, offset: number): ObjectRange {
  const position = positionBefore(footer, offset)
  const end = Math.max(position + SEEK_BYTES + READY_BYTES, positionAfter(footer, offset) ?? recordBytes)
  return { position, length: Math.min(end, recordBytes) - position }
}

function forgetOldest(offsets: Set<number> | Map<number, unknown>): void {
  if (offsets.size > READERS_MAX) offsets.delete(offsets.keys().next().value!)
}

export function missingRecords(log: PartitionLog, { chain }: Catalog, offset: number): string {
  const nextLink = chain.find(({ fromOffset }) => fromOffset > offset)
  const next = Math.min(nextLink?.fromOffset ?? Infinity, log.localStartOffset)
  return `the bucket is missing offsets ${offset} to ${next - 1}. Check the bucket's name, prefix and lifecycle rules. If the records are lost, use \`gregor topics trim\` to make the log start at ${next}`
}
