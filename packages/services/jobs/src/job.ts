import type { Halter } from '@gregor/admin/jobs'

/** A job as it is stored in the jobs topic. */
export interface JobDefinition<Config = unknown> {
  /** Unique among all jobs of the cluster, whatever their kind. */
  readonly name: string
  /** Distinguishes this job from an earlier one with the same name, whose local files must not be reused. */
  readonly id: string
  /** Selects the program that runs the job, such as `sql`. */
  readonly kind: string
  /** The principal whose permissions and quotas apply to the job's requests. */
  readonly owner: string
  /** A stopped job is like a paused one. A connector's offsets can be changed only while it is stopped (KIP-875). */
  readonly target: 'running' | 'paused' | 'stopped'
  readonly taskCount: number
  readonly config: Config
  /**
   * Set if the job is a connector. As in Kafka Connect, the offsets are kept when a connector is deleted. Changing a
   * connector requires Alter on the cluster, even for its owner. The job's status shows this field instead of the
   * config, which contains secrets.
   */
  readonly connector?: { readonly type: 'source' | 'sink'; readonly class: string } | undefined
  /** If set, the job runs only on this broker and does not fail over. */
  readonly broker?: number | undefined
  /** The config keys whose secrets a link could not copy. The job does not run until they are set. */
  readonly lacksSecrets?: readonly string[] | undefined
}

/** A job with the fields that only the runner uses. */
export interface StoredJob<Config = unknown> extends JobDefinition<Config> {
  /** A random value that is generated again for each change. */
  readonly revision: string
  /** The address from which the owner defined the job. The host of an ACL is matched against this address. */
  readonly ownerAddress: string
  /** The leader of this partition of the jobs topic runs the job. */
  readonly partition: number
  /** Set if the job was running until this link paused it, to move it to another cluster. Any later change clears it. */
  readonly haltedBy?: Halter | undefined
}
