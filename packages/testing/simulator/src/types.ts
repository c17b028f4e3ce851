import type { Clock, Random, Scheduler } from '@gregor/base'
import type { RaftWrite } from '@gregor/controller'
import type { MemoryFileSystem } from '@gregor/log'
import type { MetadataDelta, MetadataImage } from '@gregor/metadata'
import type { RunningNode } from '@gregor/server/node'
import type { HardState, RaftMessage } from 'raft-ts'

/** An invariant violation. `invariant` is its code in docs/reference/codes.md, such as P3. */
export class Violation extends Error {
  override readonly name = 'Violation'
  readonly invariant: string

  constructor(invariant: string, message: string) {
    super(`${invariant}: ${message}`)
    this.invariant = invariant
  }
}

/** `min.insync.replicas` in every node's server.properties. Topics can override it. */
export const MIN_INSYNC_REPLICAS_DEFAULT = 2

export const rackOf = (nodeId: number): string => `rack-${nodeId}`

/** `min.insync.racks` in the server.properties of a run that has sites. */
export const MIN_INSYNC_SITES = 2

/** One node of the simulated cluster. This object survives process restarts. */
export interface ObservedNode {
  readonly id: number
  /** How many times a process has started on this node. The number identifies the current process. */
  readonly incarnation: number
  /** Whether a process exists. The process may be frozen or still starting. */
  readonly up: boolean
  /** The running node, or undefined while it is starting or down. */
  readonly running: RunningNode | undefined
  /** The node's disk as seen by its process. A crash replaces this object but keeps the contents. */
  readonly disk: MemoryFileSystem
  /** The term and vote that would be read from the disk after a power failure. */
  readonly durableVote: HardState | undefined
  /** How many times the operator has wiped the node's disk. */
  readonly wipes: number
  /** How many times the node has detected the loss of its metadata log and started a new one. */
  readonly metadataLosses: number
  /** Whether a bit was flipped in one of the node's logs. If so, the node may replace a log with a new one. */
  readonly damaged: boolean
  /** True if one of the node's log directories has failed. The node then recreates the lost logs in another one. */
  readonly lostDir: boolean
}

export interface ObservedCluster {
  /** The clock of a process that is never killed. */
  readonly clock: Clock & Scheduler
  readonly nodes: readonly ObservedNode[]
  node(id: number): ObservedNode
  readonly seed: number
  readonly nowMs: number
  /** True if all nodes are up and the only faults so far have been slow processes. */
  readonly onlySlow: boolean
  /** The site of each node, in the order of `nodes`. Undefined if the run has no sites. */
  readonly sites: readonly number[] | undefined
  /** The site that was destroyed with all its disks, if any. */
  readonly lostSite: number | undefined
}

/** The creation or deletion of an object in the bucket. All times are simulated. */
export interface BucketChange {
  readonly key: string
  /** The object's content, or undefined if it was deleted. */
  readonly bytes: Buffer | undefined
  readonly nodeId: number
  readonly sentMs: number
  readonly arrivedMs: number
  /** Whether the change took effect after the call had already returned. */
  readonly isLate: boolean
}

/**
 * Observes the cluster from outside its processes. Hooks run synchronously in event order, and throw a Violation if an
 * invariant is broken. They must be fast, and must not affect the cluster or use random numbers.
 */
export interface Checker {
  /** Called when the node's process has started and `running` is set. Subscribe to its components here. */
  started?(node: ObservedNode): void
  stopped?(node: ObservedNode): void
  raftSent?(node: ObservedNode, message: RaftMessage): void
  /** Called when a write to the node's metadata log has become durable. */
  raftWritten?(node: ObservedNode, write: RaftWrite): void
  /** Called when the node has applied a metadata log entry or snapshot. */
  applied?(node: ObservedNode, delta: MetadataDelta, image: MetadataImage): void
  bucketChanged?(change: BucketChange): void
  /** Called after an event on this node, once its microtasks have run. */
  afterEvent?(node: ObservedNode): void
  /** Called when the cluster has recovered from all faults and is idle. */
  atEnd?(): Promise<void> | void
}

/** A client's connection to one broker. Frames do not include their size prefix. */
export interface ClientConnection {
  send(frame: Buffer): void
  close(): void
}

/** The environment in which simulated clients run. Its methods never throw. */
export interface ClientWorld {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  /** The nodes that clients can query for metadata. Clients address brokers by node id. */
  readonly brokerIds: readonly number[]
  /**
   * Opens a connection to the node's current process. If the connection fails or breaks, `onClosed` is called once,
   * asynchronously. No callbacks are called after that.
   */
  connect(
    nodeId: number,
    handlers: { readonly onFrame: (frame: Buffer) => void; readonly onClosed: () => void }
  ): ClientConnection
  note(text: string): void
}

export interface WorkloadShape {
  readonly topics: readonly {
    readonly name: string
    readonly partitions: number
    readonly replicationFactor: number
    readonly minInsyncReplicas: number
    readonly configs?: Readonly<Record<string, string>>
  }[]
}

/** A set of simulated clients with a common purpose. The workload also checks the responses that they receive. */
export interface Workload {
  readonly name: string
  /** Runs after the topics have been created and before any fault is injected. */
  prepare?(): Promise<void>
  start(): void
  /** Like `stop`, but producers keep writing. Undefined if the workload has no such producers. */
  stopAllButProducers?(): void
  /** Starts no new operations, but lets the current ones finish. */
  stop(): void
  readonly idle: boolean
  counts(): Readonly<Record<string, number>>
  /** Called after `stop`, once the faults have ended. Throws a Violation if the final state contradicts a response. */
  check(): Promise<void>
  /** How many records `check` has seen completed so far, if it has to work off a backlog. */
  readonly progress?: number
}
