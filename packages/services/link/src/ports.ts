import type { SendCall } from '@gregor/admin'
import type { Halter, JobOffer, OfferedJob } from '@gregor/admin/jobs'
import type { BrokerId, Clock, Logger, Metrics, Random, Scheduler } from '@gregor/base'
import type { ClientContext, Dial } from '@gregor/client'
import type { Link, LinkChange, MetadataImage } from '@gregor/metadata'
import type { MirrorLogs, PrepareBatch, Replicas } from '@gregor/replication'
import type { CallUser } from '@gregor/runtime/calls'

/** A schema version or a config, with the fields that a schema registry returns for it. */
export interface RegistryItem {
  readonly kind: 'version' | 'config'
  /** Empty for the config of the whole registry. */
  readonly subject: string
  readonly fields: Readonly<Record<string, unknown>>
}

export interface RegistryPorts {
  /** Sends a GET request with the credentials in the link's client file. Rejects if there is no response. */
  readonly get: (link: Pick<Link, 'client'>, url: string) => Promise<{ readonly status: number; readonly body: string }>
  /** Stores items in this cluster's registry. Returns, for each item, the reason why it was left out, or null. */
  readonly importItems: (items: readonly RegistryItem[]) => Promise<readonly (string | null)[]>
  /** Names the items that this cluster's registry lacks or has differently, except those that it would leave out. */
  readonly missingItems: (items: readonly RegistryItem[]) => Promise<readonly string[]>
}

/** This cluster's jobs. A failure is a KafkaError. */
export interface JobPorts {
  /** What another cluster's link may know about them. Undefined if the cluster has never had a job. */
  readonly offer: (caller: CallUser, by: Halter) => Promise<JobOffer | undefined>
  /** Pauses running jobs and waits until they have ended, or resumes those that `by` has paused. */
  readonly halt: (names: readonly string[], by: Halter, isHalted: boolean, caller?: CallUser) => Promise<void>
  readonly list: () => Promise<readonly { readonly name: string; readonly id: string }[]>
  /** Rejects unless the cluster can hold copies of jobs. Call it before a link lists a job. */
  readonly prepare: () => Promise<void>
  /** Creates or updates a copy. Returns the config keys whose secrets it lacks. */
  readonly store: (job: OfferedJob) => Promise<readonly string[]>
  readonly remove: (name: string) => Promise<void>
  readonly removeState: (stateTopic: string) => Promise<void>
}

/** Everything that links need from their broker. The simulator provides the same ports. */
export interface LinkPorts {
  readonly nodeId: BrokerId
  /** Updated in place. */
  readonly image: MetadataImage
  readonly replicas: Replicas & MirrorLogs
  /** What a cut needs from this broker's coordinators. */
  readonly coordinators: {
    readonly transactions: { holdCommits(): Promise<number | undefined>; releaseCommits(hold: number): boolean }
    readonly groups: { transactionalGroups(): string[] }
  }
  readonly prepareBatch: PrepareBatch
  /** A client of this cluster. Its requests are not subject to ACLs or quotas. */
  readonly local: ClientContext
  /**
   * Resolves once the change is committed and this broker's image contains it. If the controller rejects the change or
   * is unavailable, rejects with a KafkaError.
   */
  readonly change: (change: LinkChange) => Promise<void>
  /** Reads the link's client file. Rejects with a KafkaError if this broker has no such file, or cannot use it. */
  readonly dialSource: (link: Pick<Link, 'name' | 'client'>) => Promise<Dial>
  /** Undefined in the simulator, which has no schema registry. */
  readonly registries?: RegistryPorts
  /** Undefined in the simulator, which runs no jobs. */
  readonly jobs?: JobPorts
  /** Makes one of `Links.calls` on a broker, which may be this one. */
  readonly call: SendCall
  /** The memory that all links of this broker may use for fetched records that are not yet committed. */
  readonly memoryBytes: number
  /** The decompressed size up to which the records of a mirror's batch are read. */
  readonly unpackedBytesMax: number
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
}
