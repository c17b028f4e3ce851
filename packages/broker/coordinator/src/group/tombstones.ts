import { ErrorCode } from '@gregor/protocol'
import type { GroupCompletion, GroupContext } from './context.ts'
import type { GroupRecord } from './records.ts'

/** The maximum number of tombstones per append. This many tombstones easily fit in one batch. */
const TOMBSTONES_PER_APPEND_MAX = 1000

/** Appends a group's tombstones, using several appends if necessary. `completion` runs after the last append. */
export function appendTombstones(
  context: GroupContext,
  groupId: string,
  records: readonly GroupRecord[],
  completion?: GroupCompletion
): void {
  const pruneOffsets: GroupCompletion = {
    whenComplete({ state }, errorCode) {
      if (errorCode === ErrorCode.NONE) state.offsets.prune(groupId)
    }
  }
  for (let start = 0; start < records.length; start += TOMBSTONES_PER_APPEND_MAX) {
    const end = start + TOMBSTONES_PER_APPEND_MAX
    const isLast = end >= records.length
    context.append(records.slice(start, end), isLast && completion !== undefined ? completion : pruneOffsets)
  }
}

/** Returns the tombstones for a group's offsets in matching topics, including offsets in open transactions. */
export function offsetTombstones(
  context: GroupContext,
  group: string,
  matches: (topic: string) => boolean = () => true
): GroupRecord[] {
  const { offsets, pendingOffsets } = context.state
  const tombstones: GroupRecord[] = []
  for (const [topic, partitions] of offsets.topics(group)) {
    if (!matches(topic)) continue
    for (const partition of partitions.keys()) {
      tombstones.push({ type: 'offset', key: { group, topic, partition }, value: null })
    }
  }
  for (const key of pendingOffsets.keysOf(group)) {
    if (matches(key.topic) && offsets.get(key) === undefined) tombstones.push({ type: 'offset', key, value: null })
  }
  return tombstones
}
