import { ErrorCode } from '@gregor/protocol'
import { committedResponse, type Now, type ShardCore } from '../runtime/core.ts'
import { UndoLog } from '../runtime/undo-log.ts'
import { VersionedMap } from '../runtime/versioned-map.ts'
import { adoptGroup } from './adopt.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import { restoreClassicGroup } from './classic/group-record.ts'
import { heartbeat } from './classic/heartbeat.ts'
import { join } from './classic/join.ts'
import { leave } from './classic/leave.ts'
import { forgetStoredGroup, prepareRebalance } from './classic/rebalance.ts'
import { extendSession } from './classic/session.ts'
import { sync } from './classic/sync.ts'
import { onClassicTimer } from './classic/timers.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import { describeConsumerGroup } from './consumer/describe.ts'
import { consumerHeartbeat } from './consumer/heartbeat.ts'
import { noteChangedAcls, noteChangedTopics } from './consumer/regexes.ts'
import { watchMembers } from './consumer/sessions.ts'
import { onClassicStepTimer, onConsumerRebalanceTimer, onConsumerSessionTimer } from './consumer/timers.ts'
import { GroupContext, type GroupCoreOptions, type GroupEffect } from './context.ts'
import { deleteGroup } from './delete-group.ts'
import { describeGroup, describeHistory, listGroups } from './describe.ts'
import type { GroupOutput } from './events.ts'
import { sweep } from './expiry.ts'
import { GroupStore, put } from './group-store.ts'
import { GroupHistories } from './history.ts'
import type { GroupInput } from './inputs.ts'
import { listMisplacedGroups, releaseGroup } from './misplaced.ts'
import { removeOffsetsOfDeletedTopics, removeOffsetsOfTopics } from './offsets/deleted-topics.ts'
import { commitOffsets } from './offsets/offset-commit.ts'
import { deleteOffsets } from './offsets/offset-delete.ts'
import { fetchOffsets } from './offsets/offset-fetch.ts'
import { OffsetStore } from './offsets/offset-store.ts'
import { PendingOffsets } from './offsets/pending-offsets.ts'
import { commitTransactionalOffsets } from './offsets/txn-offset-commit.ts'
import type { GroupRecord } from './records.ts'
import { watchShareMembers } from './share/changes.ts'
import { dispatchShare } from './share/dispatch.ts'
import { ShareGroup } from './share/share-group.ts'
import { runUpkeep } from './share/upkeep.ts'
import type { GroupsState } from './state.ts'
import { watchStreamsMembers } from './streams/changes.ts'
import { describeStreamsGroup } from './streams/describe.ts'
import { updateDescription } from './streams/description.ts'
import { streamsHeartbeat } from './streams/heartbeat.ts'
import { onStreamsTimer } from './streams/leave.ts'
import { deleteLeftovers, displacedBy, leftoverKey } from './streams/leftovers.ts'
import { isStreamsRecord } from './streams/records.ts'
import { StreamsGroup } from './streams/streams-group.ts'
import { Superseded } from './superseded.ts'

/** The group coordinator of one partition of __consumer_offsets. */
export class GroupCore implements ShardCore<GroupRecord, GroupInput, GroupOutput> {
  readonly undoLog = new UndoLog()
  /** Exposed for tests and metrics. Only the functions in this directory modify it. */
  readonly state: GroupsState
  private readonly options: GroupCoreOptions

  constructor(options: GroupCoreOptions) {
    this.options = options
    const { undoLog } = this
    const offsets = new OffsetStore(undoLog)
    this.state = {
      groupMetadata: new VersionedMap(undoLog),
      consumerGroups: new GroupStore((groupId) => new ConsumerGroup(groupId, undoLog)),
      shareGroups: new GroupStore((groupId) => new ShareGroup(groupId, undoLog)),
      streamsGroups: new GroupStore((groupId) => new StreamsGroup(groupId, undoLog)),
      leftovers: new VersionedMap(undoLog),
      offsets,
      pendingOffsets: new PendingOffsets(undoLog),
      classicGroups: new Map(),
      consumerSoftState: new Map(),
      shareSoftState: new Map(),
      streamsSoftState: new Map(),
      history: new GroupHistories(options.settings['group.history.events']),
      loadedAtMs: 0,
      topicChanges: 0,
      superseded: options.mayAdopt === true ? new Superseded(undoLog, offsets) : undefined,
      nextTimer: 1
    }
  }

  replay(record: GroupRecord): void {
    if (record.type !== 'offset') {
      const { leftovers } = this.state
      for (const tombstone of displacedBy(this.state, record)) {
        this.apply(tombstone)
        leftovers.set(leftoverKey(tombstone), tombstone)
      }
      if (leftovers.size > 0) leftovers.delete(leftoverKey(record))
    }
    this.apply(record)
  }

  private apply(record: GroupRecord): void {
    const { groupMetadata, consumerGroups, shareGroups, streamsGroups, offsets, pendingOffsets } = this.state
    this.state.superseded?.note(record)
    switch (record.type) {
      case 'offset':
        pendingOffsets.drop(record.key)
        if (record.value === null) offsets.delete(record.key)
        else offsets.set(record.key, record.value)
        break
      case 'group':
        put(groupMetadata, record.group, record.value)
        break
      case 'consumer-group':
      case 'consumer-member':
      case 'consumer-target-epoch':
      case 'consumer-target':
      case 'consumer-current':
      case 'consumer-regex':
        consumerGroups.replay(record)
        break
      default:
        if (isStreamsRecord(record)) streamsGroups.replay(record)
        else shareGroups.replay(record)
    }
  }

  /** Offsets are the only records that can be part of a transaction. */
  replayTransactional(record: GroupRecord, producerId: number): void {
    if (record.type === 'offset') this.state.pendingOffsets.add(producerId, record)
  }

  replayEndTransactionMarker(producerId: number, commits: boolean): void {
    const { pendingOffsets, offsets } = this.state
    if (!commits) {
      pendingOffsets.discard(producerId)
      return
    }
    for (const { key, value } of pendingOffsets.takeCommitted(producerId)) if (value !== null) offsets.set(key, value)
  }

  loaded(now: Now): readonly GroupEffect[] {
    const context = new GroupContext(this.state, this.options, now)
    this.state.loadedAtMs = now.wallMs
    for (const groupId of this.state.offsets.groupIds()) this.state.offsets.prune(groupId)
    for (const [groupId, value] of this.state.groupMetadata.entries()) {
      if (value.members.length > 0) this.restore(context, restoreClassicGroup(groupId, value), value.leader)
    }
    this.state.consumerGroups.pruneAll()
    for (const group of this.state.consumerGroups) watchMembers(context, group)
    this.state.shareGroups.pruneAll()
    for (const group of this.state.shareGroups) {
      watchShareMembers(context, group)
      runUpkeep(context, group)
    }
    this.state.streamsGroups.pruneAll()
    for (const group of this.state.streamsGroups) watchStreamsMembers(context, group)
    deleteLeftovers(context)
    removeOffsetsOfDeletedTopics(context)
    context.setTimer(context.settings['offsets.retention.check.interval.ms'], { type: 'sweep-timer' })
    return context.effects
  }

  handle(input: GroupInput, now: Now): readonly GroupEffect[] {
    const context = new GroupContext(this.state, this.options, now)
    dispatch(context, input)
    const groupId = groupIdOf(input)
    if (groupId !== undefined) forgetStoredGroup(this.state, groupId)
    return context.effects
  }

  /** Restores a non-empty group that was loaded from the log, and starts a session for each member. */
  private restore(context: GroupContext, group: ClassicGroup, leader: string | null): void {
    this.state.classicGroups.set(group.groupId, group)
    for (const member of group.members.values()) extendSession(context, group, member)
    if (group.members.size > context.settings['group.max.size']) {
      prepareRebalance(context, group, 'more members than group.max.size')
    } else if (leader === null) prepareRebalance(context, group, 'no assignment was received for this generation')
  }
}

function groupIdOf(input: GroupInput): string | undefined {
  if ('groupId' in input) return input.groupId
  if ('request' in input) return input.request.groupId
  return undefined
}

function onTopicsChanged(context: GroupContext, topics: ReadonlySet<string>): void {
  noteChangedTopics(context, topics)
  for (const group of context.state.shareGroups) runUpkeep(context, group)
}

function dispatch(context: GroupContext, input: GroupInput): void {
  switch (input.type) {
    case 'join':
      return join(context, input)
    case 'sync':
      return sync(context, input)
    case 'heartbeat':
      return heartbeat(context, input)
    case 'leave':
      return leave(context, input)
    case 'offset-commit':
      return commitOffsets(context, input)
    case 'txn-offset-commit':
      return commitTransactionalOffsets(context, input)
    case 'end-transaction':
      return context.appendMarker(input.marker, {
        responses: [committedResponse(input.requestId, ErrorCode.NONE, (code) => code)]
      })
    case 'offset-fetch':
      return fetchOffsets(context, input)
    case 'describe':
      return describeGroup(context, input)
    case 'history':
      return describeHistory(context, input)
    case 'list':
      return listGroups(context, input)
    case 'delete-group':
      return deleteGroup(context, input)
    case 'offset-delete':
      return deleteOffsets(context, input)
    case 'consumer-heartbeat':
      return consumerHeartbeat(context, input)
    case 'consumer-describe':
      return describeConsumerGroup(context, input)
    case 'streams-heartbeat':
      return streamsHeartbeat(context, input)
    case 'streams-describe':
      return describeStreamsGroup(context, input)
    case 'streams-description':
      return updateDescription(context, input)
    case 'streams-session-timer':
    case 'streams-rebalance-timer':
      return onStreamsTimer(context, input)
    case 'acls-changed':
      return noteChangedAcls(context)
    case 'topics-changed':
      return onTopicsChanged(context, input.topics)
    case 'consumer-session-timer':
      return onConsumerSessionTimer(context, input.groupId, input.memberId)
    case 'consumer-rebalance-timer':
      return onConsumerRebalanceTimer(context, input)
    case 'classic-step-timer':
      return onClassicStepTimer(context, input)
    case 'topics-deleted':
      return removeOffsetsOfTopics(context, input.topics)
    case 'sweep-timer':
      return sweep(context)
    case 'list-misplaced':
      return context.respond(input.requestId, listMisplacedGroups(context, input.isMisplaced))
    case 'adopt':
      return adoptGroup({ context, superseded: context.state.superseded!, misplaced: input.misplaced }, input.requestId)
    case 'release':
      return releaseGroup(context, input.key, input.requestId)
    case 'relocation-done':
      context.state.superseded = undefined
      return
    case 'session-timer':
    case 'pending-timer':
    case 'initial-delay-timer':
    case 'join-timer':
    case 'sync-timer':
      return onClassicTimer(context, input)
    default:
      return dispatchShare(context, input)
  }
}
