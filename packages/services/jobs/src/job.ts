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
  readonly target: 'running' | 'paused'
  readonly taskCount: number
  readonly config: Config
}

/** A job with the fields that only the runner uses. */
export interface StoredJob<Config = unknown> extends JobDefinition<Config> {
  /** A random value that is new after each change. */
  readonly revision: string
  /** The address from which the owner defined the job. ACLs for hosts apply to this address. */
  readonly ownerAddress: string
  /** The leader of this partition of the jobs topic runs the job. */
  readonly partition: number
}
