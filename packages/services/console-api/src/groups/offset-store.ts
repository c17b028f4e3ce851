import { groupBy } from '@gregor/base'
import {
  alterShareOffsets,
  commitOffsets,
  committedOffsets,
  deleteCommittedOffsets,
  deleteShareOffsets,
  type GroupState,
  shareOffsets,
  startsIn
} from '@gregor/admin/groups'
import { type CommittedOffset, type Connection, partitionText } from '@gregor/client'
import { destinations, type Move } from './moves.ts'

export interface OffsetStore {
  readonly isShare: boolean
  read(coordinator: Connection, group: string): Promise<CommittedOffset[]>
  /** Creates the group if it does not exist. */
  apply(coordinator: Connection, group: string, moves: readonly Move[]): Promise<void>
}

/** If the group does not exist (for example, while it is being restored), `wasShare` determines its type. */
export const storeOf = (state: GroupState | undefined, wasShare = false): OffsetStore =>
  (state === undefined ? wasShare : state.type === 'share') ? startOffsets : commits

const commits: OffsetStore = {
  isShare: false,
  read: committedOffsets,
  async apply(coordinator, group, moves) {
    const offsets = destinations(moves)
    if (offsets.length > 0) await commitOffsets(coordinator, group, offsets)
    const removed = moves.filter(({ to }) => to === null)
    if (removed.length > 0) await deleteCommittedOffsets(coordinator, group, removed)
  }
}

/** If the start offset has this value, `share.auto.offset.reset` determines where the share group starts. */
const NO_START = -1

const startOffsets: OffsetStore = {
  isShare: true,
  read: async (coordinator, group) => startsIn(await shareOffsets(coordinator, group)),
  async apply(coordinator, group, moves) {
    const emptied = emptiedTopics(moves, await this.read(coordinator, group))
    const offsets = moves
      .filter(({ topic }) => !emptied.includes(topic))
      .map((at) => ({ ...at, offset: at.to ?? NO_START }))
    if (offsets.length > 0) await alterShareOffsets(coordinator, group, offsets)
    if (emptied.length > 0) await deleteShareOffsets(coordinator, group, emptied)
  }
}

/** Returns the topics that will have no offsets after the reset. Share group offsets are deleted per topic. */
export function emptiedTopics(moves: readonly Move[], before: readonly CommittedOffset[]): string[] {
  const removed = new Set(moves.filter(({ to }) => to === null).map(partitionText))
  return [...groupBy([...moves, ...before], ({ topic }) => topic)]
    .filter(([, places]) => places.every((place) => removed.has(partitionText(place))))
    .map(([topic]) => topic)
}
