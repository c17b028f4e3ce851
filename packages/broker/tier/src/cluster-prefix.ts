import type { Clock } from '@gregor/base'
import { type Bucket, BucketError } from '@gregor/s3'
import { type BucketLocation, claimPrefix, directoryOf, type Marker, readMarker, writeMarker } from './marker.ts'

/** How often the marker is re-read. A cluster whose prefix was taken over must quickly stop deleting objects. */
const MARKER_TTL_MS = 60_000

export interface ClusterPrefixOptions extends BucketLocation {
  readonly clock: Clock
  /** Returns undefined until the cluster has an id. */
  readonly clusterId: () => string | undefined
}

/** Represents the configured bucket prefix, and tracks whether this cluster owns it. */
export class ClusterPrefix {
  /** The cluster's part of the bucket. Its methods fail whenever `claim` would fail. */
  readonly bucket: Bucket
  readonly #options: ClusterPrefixOptions
  #known: { readonly root: string; readonly untilMs: number } | undefined
  #claiming: Promise<string> | undefined

  constructor(options: ClusterPrefixOptions) {
    this.#options = options
    this.bucket = rootedBucket(options.bucket, async () => this.#directory(await this.claim()))
  }

  /** Claims the prefix if it is unowned, and returns the root. Rejects if the bucket fails or the prefix is taken. */
  claim(): Promise<string> {
    const known = this.#known
    if (known !== undefined && this.#options.clock.monotonicMs() < known.untilMs) return Promise.resolve(known.root)
    this.#claiming ??= this.#claim().finally(() => (this.#claiming = undefined))
    return this.#claiming
  }

  /**
   * Returns the marker of the cluster that owns the prefix, along with a view of that cluster's objects. Returns
   * undefined if the prefix has no owner.
   */
  async look(): Promise<{ readonly marker: Marker; readonly bucket: Bucket } | undefined> {
    const marker = await readMarker(this.#options)
    return marker && { marker, bucket: rootedBucket(this.#options.bucket, () => this.#directory(marker.root)) }
  }

  /** Makes this cluster the owner of the prefix and of the existing objects. The objects are not moved. */
  async takeOver(): Promise<void> {
    const owner = this.#clusterId()
    const found = await claimPrefix(this.#options, { owner, root: owner })
    if (found.owner !== owner) await writeMarker(this.#options, { owner, root: found.root })
    // Wait for any claim in progress, because it may have read the previous owner's marker.
    await this.#claiming?.catch(() => {})
    await this.claim()
  }

  async #claim(): Promise<string> {
    const { clock, prefix } = this.#options
    const clusterId = this.#clusterId()
    const untilMs = clock.monotonicMs() + MARKER_TTL_MS
    const { owner, root } = await claimPrefix(this.#options, { owner: clusterId, root: this.#known?.root ?? clusterId })
    if (owner !== clusterId) {
      const what = directoryOf(prefix) === '' ? 'the bucket' : `the bucket prefix ${directoryOf(prefix)}`
      throw new BucketError(
        'forbidden',
        `${what} belongs to cluster ${owner}, but this is cluster ${clusterId}. ` +
          'Give each cluster its own gregor.tier.prefix. If the other cluster is lost, take over its topics with `gregor restore`'
      )
    }
    this.#known = { root, untilMs }
    return root
  }

  #clusterId(): string {
    const id = this.#options.clusterId()
    if (id === undefined)
      throw new BucketError('unavailable', 'the cluster has no id yet: it is waiting for its quorum')
    return id
  }

  #directory(root: string): string {
    return `${directoryOf(this.#options.prefix)}${root}/`
  }
}

/** Exposes the keys under a prefix as a bucket. Each operation calls `rootOf`, which must return a path ending in /. */
function rootedBucket(bucket: Bucket, rootOf: () => string | Promise<string>): Bucket {
  return {
    put: async (key, body, options) => bucket.put((await rootOf()) + key, body, options),
    get: async (key, range) => bucket.get((await rootOf()) + key, range),
    delete: async (key) => bucket.delete((await rootOf()) + key),
    list: async (prefix, after) => {
      const root = await rootOf()
      const { objects, isTruncated } = await bucket.list(root + prefix, after === undefined ? undefined : root + after)
      return { objects: objects.map((object) => ({ ...object, key: object.key.slice(root.length) })), isTruncated }
    }
  }
}
