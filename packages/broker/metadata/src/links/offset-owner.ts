/**
 * A group's offset in a partition of a mirror belongs to the cluster in which it was committed last. The coordinator
 * applies this rule, and the link uses it to tell which commits would change something.
 */

/** Stored with an offset. The order of two commits is the order in which this cluster learned of them. */
export interface OffsetMark {
  /** Whether a client of this cluster has committed since the source's offset last changed. */
  readonly isOwn: boolean
  /** The source's offset as the link last brought it, `NO_OFFSET` or `UNSEEN_OFFSET`. */
  readonly offset: number
  readonly metadata: string
}

export const NO_OFFSET = -1
/** For an offset that release 0.3.0 left to this cluster, until the link brings the source's. */
export const UNSEEN_OFFSET = -2

export interface MarkedOffset {
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
  /** Missing if the offset was committed while the topic was writable here. */
  readonly mark?: OffsetMark | undefined
}

/** An offset as a coordinator describes it to a link. */
export interface HeldOffset extends MarkedOffset {
  readonly topic: string
  readonly partition: number
  /** Whether a member in this cluster subscribes to the topic. */
  readonly isRead: boolean
  /** The time since the offset was stored. */
  readonly ageMs: number
}

/** Returns the mark of a client's commit to a mirror. An earlier offset without a mark stands in for the source's. */
export function ownMark(before: MarkedOffset | undefined): OffsetMark {
  const { offset = NO_OFFSET, metadata = '' } = before?.mark ?? before ?? {}
  return { isOwn: true, offset, metadata }
}

/** Returns the source's offset as this cluster stores it, or undefined if the source has none. */
export const copyOf = ({ offset, leaderEpoch, metadata }: MarkedOffset): MarkedOffset | undefined =>
  offset < 0 ? undefined : { offset, leaderEpoch, metadata, mark: { isOwn: false, offset, metadata } }

/** Returns what this cluster stores once it has learned of the source's offset. Undefined means no offset. */
export function followSource(
  here: MarkedOffset | undefined,
  source: MarkedOffset,
  { isRead, isReadAtSource }: { readonly isRead: boolean; readonly isReadAtSource: boolean }
): MarkedOffset | undefined {
  if (here === undefined) return copyOf(source)
  const { mark } = here
  const isDeleted = source.offset < 0
  if (isDeleted && mark === undefined) return here
  const isOwn = mark?.isOwn === true && (isDeleted || mark.offset === source.offset || mark.offset === UNSEEN_OFFSET)
  if (!isRead && (!isOwn || isReadAtSource)) return copyOf(source)
  // A member would resume from a changed offset after its next rebalance, so only the mark changes.
  return { ...here, mark: { isOwn: isOwn || isDeleted, offset: source.offset, metadata: source.metadata } }
}

/** Whether an offset of a promoted topic still follows a consumer that works off its backlog at the old source. */
export const followsLateCommit = (here: MarkedOffset | undefined, offset: number, isRead: boolean): boolean =>
  !isRead && (here === undefined ? offset >= 0 : here.mark?.isOwn === false && offset > here.offset)

export const isSameOffset = (left: MarkedOffset | undefined, right: MarkedOffset | undefined): boolean =>
  left?.offset === right?.offset &&
  left?.leaderEpoch === right?.leaderEpoch &&
  left?.metadata === right?.metadata &&
  left?.mark?.isOwn === right?.mark?.isOwn &&
  left?.mark?.offset === right?.mark?.offset &&
  left?.mark?.metadata === right?.mark?.metadata
