// Takes over group state that Kafka wrote to another partition. This code runs in the partition where the group
// belongs. If this partition already has state for the group, that state is newer and takes precedence.
import { type Adoption, COPIED, type Misplaced } from '../relocation/inputs.ts'
import { committedResponse, type RequestId } from '../runtime/core.ts'
import { union } from './consumer/assignment.ts'
import type { GroupContext } from './context.ts'
import { groupExists, groupTypeOf } from './groups.ts'
import type { GroupRecord } from './records.ts'
import { forgetTopics, NO_STATES, topicsWithState, withNames } from './share/state-partitions.ts'
import type { Superseded, View } from './superseded.ts'

/** The maximum number of offsets per append. This many offsets fit in a batch even if each has 4 KiB of metadata. */
const RECORDS_PER_APPEND_MAX = 100

type OffsetRecord = Extract<GroupRecord, { readonly type: 'offset' }>

interface Adopting {
  readonly context: GroupContext
  readonly superseded: Superseded
  readonly misplaced: Misplaced<GroupRecord>
}

export function adoptGroup(adopting: Adopting, requestId: RequestId<Adoption | number>): void {
  const { context, misplaced, superseded } = adopting
  const missing = missingRecords(adopting, 'newest')
  // Skip partitions with a pending transactional offset. The pending offset is newer, and this write would discard it.
  // If the transaction aborts, the skipped offset is written in a later round.
  const records = missing.filter((record) => record.type !== 'offset' || !context.state.pendingOffsets.has(record.key))
  const isUndecided = misplaced.isUndecided && !superseded.hasGroup(misplaced.key, 'newest')
  const isAwaited = isUndecided || records.length < missing.length
  if (records.length === 0) {
    const isComplete = missing.length === 0 && missingRecords(adopting, 'committed').length === 0
    return context.respond(requestId, { wasCopied: false, isComplete, isSuperseded: false, isAwaited })
  }
  const response = committedResponse<Adoption | number>(requestId, { ...COPIED, isAwaited }, (errorCode) => errorCode)
  for (let start = 0; start < records.length; start += RECORDS_PER_APPEND_MAX) {
    const end = start + RECORDS_PER_APPEND_MAX
    context.append(records.slice(start, end), { responses: end < records.length ? [] : [response] })
  }
}

function missingRecords(adopting: Adopting, view: View): GroupRecord[] {
  const { context, misplaced, superseded } = adopting
  const group = misplaced.key
  if (superseded.hasGroup(group, view)) return []
  const exists = groupExists(context.state, group)
  const isShareGroup = groupTypeOf(context.state, group) === 'share'
  return misplaced.records.flatMap((record): GroupRecord[] => {
    switch (record.type) {
      case 'offset':
        return !isShareGroup && isOffsetMissing(adopting, record, view) ? [record] : []
      case 'share-states':
        return exists && !isShareGroup ? [] : missingShareStates(adopting, record, view)
      case 'share-group':
      case 'share-target-epoch':
        return exists ? [] : [record]
      default:
        return exists || superseded.hasGroupRecord(group, view) ? [] : [record]
    }
  })
}

function isOffsetMissing({ context, superseded }: Adopting, { key, value }: OffsetRecord, view: View): boolean {
  if (superseded.hasOffset(key, view) || context.cluster.topics.byName(key.topic) === undefined) return false
  const { offsets } = context.state
  const own = view === 'newest' ? offsets.get(key) : offsets.committed(key)
  // If this partition has an older offset, that offset was copied while a pre-migration transaction was still open.
  return own === undefined || own.commitTimestampMs < value!.commitTimestampMs
}

/** Adds a topic only if this partition has never held state for it, because re-adding a topic resets its progress. */
function missingShareStates(
  { context: { state, cluster }, superseded }: Adopting,
  { group, value }: Extract<GroupRecord, { readonly type: 'share-states' }>,
  view: View
): GroupRecord[] {
  const isObsolete = (topicId: string): boolean =>
    superseded.hasShareTopic(group, topicId, view) || cluster.topics.nameOf(topicId) === undefined
  const added = { ...forgetTopics(value!, isObsolete), deleting: NO_STATES.deleting }
  if (topicsWithState(added).size === 0) return []
  const own = state.shareGroups.get(group)?.states ?? NO_STATES
  const states = {
    initializing: union(own.initializing, added.initializing),
    initialized: union(own.initialized, added.initialized),
    deleting: own.deleting
  }
  return [{ type: 'share-states', group, value: withNames(states, cluster.topics) }]
}
