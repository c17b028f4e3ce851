import type { Clock } from '@gregor/base'
import { type Bucket, BucketError } from './bucket.ts'
import { type BucketLocation, claimPrefix, directoryOf, type Marker, readMarker, writeMarker } from './marker.ts'
import { rootedBucket } from './rooted-bucket.ts'

/** The marker is read again after this time, so a cluster that was taken for lost and comes back soon stops deleting. */
const MARKER_TTL_MS = 60_000

export interface ClusterPrefixOptions extends BucketLocation {
  readonly clock: Clock
  /** Undefined until the cluster has one. */
  readonly clusterId: () => string | undefined
}

/** The prefix that a cluster is configured with, and whether it is the cluster's own. */
export class ClusterPrefix {
  /** The cluster's part of the bucket. Its calls reject as `claim` does. */
  readonly bucket: Bucket
  readonly #options: ClusterPrefixOptions
  #known: { readonly root: string; readonly untilMs: number } | undefined
  #claiming: Promise<string> | undefined

  constructor(options: ClusterPrefixOptions) {
    this.#options = options
    this.bucket = rootedBucket(options.bucket, async () => this.#directory(await this.claim()))
  }

  /** Takes the prefix if it is nobody's, and resolves with the root. Rejects while the bucket fails, or the prefix is another cluster's. */
  claim(): Promise<string> {
    const known = this.#known
    if (known !== undefined && this.#options.clock.monotonicMs() < known.untilMs) return Promise.resolve(known.root)
    this.#claiming ??= this.#claim().finally(() => (this.#claiming = undefined))
    return this.#claiming
  }

  /** The marker and the objects of whichever cluster owns the prefix. Undefined = none does. */
  async look(): Promise<{ readonly marker: Marker; readonly bucket: Bucket } | undefined> {
    const marker = await readMarker(this.#options)
    return marker && { marker, bucket: rootedBucket(this.#options.bucket, () => this.#directory(marker.root)) }
  }

  /** Makes this cluster the owner. The objects stay where they are, and are its own from now on. */
  async takeOver(): Promise<void> {
    const owner = this.#clusterId()
    const found = await claimPrefix(this.#options, { owner, root: owner })
    if (found.owner !== owner) await writeMarker(this.#options, { owner, root: found.root })
    // A claim that is under way has seen the earlier owner.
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
          'Give each cluster its own gregor.tier.prefix or, if that cluster is lost, take over its topics with `gregor restore`'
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
