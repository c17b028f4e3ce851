import { Semaphore } from '@gregor/base'
import type { Bucket } from '@gregor/s3'
import { Histories } from './histories.ts'
import { TierMeters } from './metrics.ts'
import type { TierPorts, TierSettings } from './ports.ts'
import { RateLimit } from './rate-limit.ts'
import { ChunkCache } from './read/chunk-cache.ts'
import { Footers } from './read/footers.ts'

const UPLOADS_MAX = 4
/** The maximum number of partitions for which objects are listed or deleted concurrently. */
const MAINTENANCE_TASKS_MAX = 8
/** Limits concurrent listing requests. A reader may trigger listings for all of its partitions at once. */
const LISTS_MAX = 8

export class TierServices {
  readonly ports: TierPorts
  readonly meters: TierMeters
  readonly footers: Footers
  readonly chunks: ChunkCache
  readonly histories: Histories
  /** Used for reads that bypass the cache. */
  readonly ranges: Pick<Bucket, 'get'>
  readonly lists: Pick<Bucket, 'list'>
  readonly uploads = new Semaphore(UPLOADS_MAX)
  readonly maintenance = new Semaphore(MAINTENANCE_TASKS_MAX)
  readonly copyRate: RateLimit
  readonly #fetchRate: RateLimit
  #settings: TierSettings

  constructor(ports: TierPorts, settings: TierSettings) {
    this.ports = ports
    this.meters = new TierMeters(ports.metrics)
    this.copyRate = new RateLimit(ports)
    this.#fetchRate = new RateLimit(ports)
    const limited: Pick<Bucket, 'get'> = {
      get: async (key, range) => {
        await this.#fetchRate.take(range?.length ?? 0)
        this.meters.fetchRequests.inc()
        return ports.bucket.get(key, range)
      }
    }
    const lists = new Semaphore(LISTS_MAX)
    this.lists = { list: (prefix, after) => lists.run(() => ports.bucket.list(prefix, after)) }
    this.histories = new Histories(ports)
    this.ranges = limited
    this.footers = new Footers(limited)
    this.chunks = new ChunkCache(ports, limited)
    this.#settings = settings
    this.configure(settings)
  }

  get settings(): TierSettings {
    return this.#settings
  }

  configure(settings: TierSettings): void {
    this.#settings = settings
    this.histories.invalidate()
    this.copyRate.bytesPerSecond = settings['remote.log.manager.copy.max.bytes.per.second']
    this.#fetchRate.bytesPerSecond = settings['remote.log.manager.fetch.max.bytes.per.second']
    // Producers are rejected as soon as the reserve is reached, so the cache leaves them the same amount again.
    this.chunks.freeBytesMin = 2 * settings['log.dir.reserved.bytes']
    this.chunks.bytesMax = settings['remote.log.index.file.cache.total.size.bytes']
  }

  close(): void {
    this.copyRate.stop()
    this.#fetchRate.stop()
    this.chunks.close()
  }
}
