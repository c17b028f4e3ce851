export interface OfferedTopic {
  readonly name: string
  readonly id: string
}

/** What a cluster tells another cluster's link about one of its jobs. Only topics that exist are listed. */
export interface OfferedJob {
  readonly name: string
  readonly id: string
  /** The link passes this on to its own cluster. It is null for the offsets that a deleted connector has left. */
  readonly definition: unknown
  readonly stateTopic: string
  readonly stateTopicId: string | null
  readonly inputs: readonly OfferedTopic[]
  readonly outputs: readonly OfferedTopic[]
  /** The topics for its rejected records or dead letters. */
  readonly rejects: readonly OfferedTopic[]
  readonly isSink: boolean
  /** The broker to which it is pinned. */
  readonly broker?: number | undefined
  /** Whether the link's user may read its state and its offsets. */
  readonly isReadable: boolean
  /** `halted` means that the link which asks has paused it. A `copy` is held for a link of the cluster that answers. */
  readonly activity: 'running' | 'idle' | 'halted' | 'copy'
}

export interface JobOffer {
  readonly jobs: readonly OfferedJob[]
  /** Set if the link's user may not see all jobs. It lists those topics of the other jobs that the user may describe. */
  readonly hiddenTopics?: readonly string[] | undefined
  readonly mayHalt: boolean
}

/** Identifies the link that pauses jobs because their topics change sides. */
export interface Halter {
  readonly clusterId: string
  readonly link: string
}
