import { Semaphore } from '@gregor/base'
import type { Bucket } from '@gregor/s3'
import { decodeFooter, type Footer } from '../core/footer.ts'
import type { TierObject } from '../core/object-keys.ts'

/**
 * The maximum total size of the cached footers, measured as stored in the bucket. The footer for 1 GiB of records takes
 * 0.4 MB in the bucket and 1.2 MB in memory.
 */
const BYTES_MAX = 16 * 1024 * 1024
/** Limits concurrent requests, because a fetch may span thousands of partitions and each request needs a connection. */
const FETCHES_MAX = 8

export class Footers {
  readonly #bucket: Pick<Bucket, 'get'>
  /** Ordered from least to most recently used. */
  readonly #known = new Map<string, { readonly footer: Footer; readonly bytes: number }>()
  readonly #loading = new Map<string, Promise<Footer>>()
  readonly #fetches = new Semaphore(FETCHES_MAX)
  #bytes = 0

  constructor(bucket: Pick<Bucket, 'get'>) {
    this.#bucket = bucket
  }

  get({ key }: TierObject): Footer | undefined {
    const known = this.#known.get(key)
    if (known === undefined) return undefined
    this.#known.delete(key)
    this.#known.set(key, known)
    return known.footer
  }

  async load(object: TierObject): Promise<Footer> {
    const { key } = object
    const there = this.get(object) ?? this.#loading.get(key)
    if (there !== undefined) return there
    const loading = this.#fetches.run(() => this.#fetch(object)).finally(() => this.#loading.delete(key))
    this.#loading.set(key, loading)
    return loading
  }

  async #fetch({ key, recordBytes, sizeBytes }: TierObject): Promise<Footer> {
    const bytes = sizeBytes - recordBytes
    const footer = decodeFooter(await this.#bucket.get(key, { position: recordBytes, length: bytes }), key)
    for (const [oldest, known] of this.#known) {
      if (this.#bytes + bytes <= BYTES_MAX) break
      this.#known.delete(oldest)
      this.#bytes -= known.bytes
    }
    this.#known.set(key, { footer, bytes })
    this.#bytes += bytes
    return footer
  }
}
