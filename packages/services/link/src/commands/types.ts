import type { Link, LinkProblem, MirrorState } from '@gregor/metadata'

type Optional<Fields> = { readonly [Key in keyof Fields]?: Fields[Key] | undefined }

/** By default, a link copies all topics, groups and ACLs, and the source's `_schemas` if this cluster has none. */
export type LinkSettings = Optional<Omit<Link, 'name' | 'sourceClusterId' | 'state' | 'fencedTopics'>>

export interface Change {
  readonly name: string
  /** Performs the checks and reports the result, but changes nothing. */
  readonly dryRun?: boolean | undefined
}

/** Topic names, in which `*` matches any text. By default, a command applies to the whole link. */
export interface TopicSelection {
  readonly topics?: readonly string[] | undefined
  readonly excludedTopics?: readonly string[] | undefined
}

interface Inputs {
  readonly create: Change & LinkSettings & Pick<Link, 'bootstrap'>
  /** Describes all links unless `name` is set. */
  readonly status: { readonly name?: string | undefined }
  readonly pause: Change & TopicSelection
  readonly resume: Change & TopicSelection
  readonly promote: Change &
    TopicSelection & {
      /** If true, Write access to the topics is denied at the source before the promotion. */
      readonly fence?: boolean | undefined
      /** How long to wait for the mirrors to catch up and for open transactions to end. Defaults to 30 seconds. */
      readonly waitMs?: number | undefined
    }
  readonly failover: Change & TopicSelection
  /**
   * Runs on the former source cluster. `bootstrap` names the cluster that took over, and is optional if the link
   * exists.
   */
  readonly reverse: Change & TopicSelection & Pick<LinkSettings, 'bootstrap' | 'client' | 'bytesPerSecond'>
  /** Removes the link's incidents from its status. */
  readonly acknowledge: Change
  readonly delete: Change
}

export type CommandKind = keyof Inputs
/**
 * Commands and their results are JSON, because any broker may have to forward a command to the broker that manages
 * links.
 */
export type LinkCommand<Kind extends CommandKind = CommandKind> = {
  [Each in Kind]: { readonly kind: Each } & Inputs[Each]
}[Kind]

/** The result of a command that could not be carried out. */
export interface Refusal {
  readonly refusal: 'invalid' | 'not-found' | 'conflict' | 'unavailable'
  readonly problems: readonly LinkProblem[]
}

export interface ChangeResult {
  readonly link: string
  readonly dryRun: boolean
  /** The topics that the command applies to. */
  readonly topics: readonly string[]
  readonly warnings: readonly LinkProblem[]
}

export interface PartitionEnd {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly sourceEpoch: number
}

export interface AbortedTransaction {
  readonly producerId: string
  readonly producerEpoch: number
  /** The partitions in which the transaction is open, in the form `topic-0`. */
  readonly abortedIn: readonly string[]
  /** The partitions to which the transaction's commit marker has been copied. */
  readonly committedIn: readonly string[]
}

export interface Divergence {
  readonly topic: string
  readonly partition: number
  /** The offset at which the log is truncated. */
  readonly offset: number
  readonly records: number
  /** If false, `records` is an upper bound, because there were too many records to count. */
  readonly isExact: boolean
}

export interface MirrorStatus {
  readonly topic: string
  readonly state: MirrorState
  readonly sinceMs: number
  readonly partitions: number
  /**
   * The worst recovery point of any partition. Null if it is unknown for any partition, or if the topic is writable.
   */
  readonly recoveryPointSeconds: number | null
  /**
   * The number of source offsets that are not yet committed in this cluster. Null if it is unknown for any partition,
   * if the topic is writable, or while nothing is being copied.
   */
  readonly lag: number | null
  /** The recovery point at the time of a failover, if it was known. */
  readonly lostSeconds: number | null
}

export interface StatusProblem extends LinkProblem {
  /** Empty if the problem concerns the whole link. */
  readonly topics: readonly string[]
}

export interface LinkStatus {
  readonly name: string
  readonly state: Link['state']
  readonly bootstrap: readonly string[]
  readonly sourceClusterId: string
  readonly forwardsWrites: boolean
  readonly copiesGroups: boolean
  /** False if there are problems or incidents. An unknown recovery point of a running mirror is a problem. */
  readonly healthy: boolean
  /**
   * The worst recovery point of any read-only partition. Null if one is unknown, or if there are no such partitions.
   */
  readonly recoveryPointSeconds: number | null
  readonly lag: number | null
  /** The age of the group offsets that were last applied. */
  readonly offsetsAgeSeconds: number | null
  readonly copiedGroups: number
  readonly localGroups: readonly string[]
  readonly missingUsers: readonly string[]
  readonly mirrors: readonly MirrorStatus[]
  readonly problems: readonly StatusProblem[]
  readonly incidents: readonly (LinkProblem & {
    readonly topic: string
    readonly partition: number | null
    readonly atMs: number
  })[]
}

export interface LinkResults {
  readonly create: ChangeResult & { readonly sourceClusterId: string }
  readonly status: { readonly links: readonly LinkStatus[] }
  readonly pause: ChangeResult
  readonly resume: ChangeResult
  readonly promote: ChangeResult & { readonly partitions: readonly PartitionEnd[]; readonly fenced: boolean }
  readonly failover: ChangeResult & {
    readonly partitions: readonly PartitionEnd[]
    /** The recovery point: how many seconds of writes may have been lost. Null if it is unknown. */
    readonly lostSeconds: number | null
    /** This cluster has every record that the source had acknowledged by this time. */
    readonly completeUntilMs: number | null
    readonly transactions: readonly AbortedTransaction[]
  }
  readonly reverse: ChangeResult & { readonly sourceClusterId: string; readonly diverged: readonly Divergence[] }
  readonly acknowledge: ChangeResult & { readonly incidents: number }
  readonly delete: ChangeResult
}

export type LinkResult<Kind extends CommandKind = CommandKind> = LinkResults[Kind] | Refusal
