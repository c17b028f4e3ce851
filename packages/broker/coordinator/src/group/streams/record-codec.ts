import { decodeVersioned, encodeVersioned } from '@gregor/protocol'
import {
  decodeStreamsGroupCurrentMemberAssignmentKey,
  encodeStreamsGroupCurrentMemberAssignmentKey
} from '@gregor/protocol/messages/streams-group-current-member-assignment-key'
import {
  decodeStreamsGroupCurrentMemberAssignmentValue,
  encodeStreamsGroupCurrentMemberAssignmentValue
} from '@gregor/protocol/messages/streams-group-current-member-assignment-value'
import {
  decodeStreamsGroupMemberMetadataKey,
  encodeStreamsGroupMemberMetadataKey
} from '@gregor/protocol/messages/streams-group-member-metadata-key'
import {
  decodeStreamsGroupMemberMetadataValue,
  encodeStreamsGroupMemberMetadataValue
} from '@gregor/protocol/messages/streams-group-member-metadata-value'
import {
  decodeStreamsGroupMetadataKey,
  encodeStreamsGroupMetadataKey
} from '@gregor/protocol/messages/streams-group-metadata-key'
import {
  decodeStreamsGroupMetadataValue,
  encodeStreamsGroupMetadataValue
} from '@gregor/protocol/messages/streams-group-metadata-value'
import {
  decodeStreamsGroupTargetAssignmentMemberKey,
  encodeStreamsGroupTargetAssignmentMemberKey
} from '@gregor/protocol/messages/streams-group-target-assignment-member-key'
import {
  decodeStreamsGroupTargetAssignmentMemberValue,
  encodeStreamsGroupTargetAssignmentMemberValue
} from '@gregor/protocol/messages/streams-group-target-assignment-member-value'
import {
  decodeStreamsGroupTargetAssignmentMetadataKey,
  encodeStreamsGroupTargetAssignmentMetadataKey
} from '@gregor/protocol/messages/streams-group-target-assignment-metadata-key'
import {
  decodeStreamsGroupTargetAssignmentMetadataValue,
  encodeStreamsGroupTargetAssignmentMetadataValue
} from '@gregor/protocol/messages/streams-group-target-assignment-metadata-value'
import {
  decodeStreamsGroupTopologyKey,
  encodeStreamsGroupTopologyKey
} from '@gregor/protocol/messages/streams-group-topology-key'
import {
  decodeStreamsGroupTopologyValue,
  encodeStreamsGroupTopologyValue
} from '@gregor/protocol/messages/streams-group-topology-value'
import { type Encoded, keyOf, VALUE } from '../consumer/record-codec.ts'
import { taskLists, type Tasks, taskSetOf } from './assignors/tasks.ts'
import { type StreamsAssignment, type StreamsGroupValue, type StreamsRecord, taskKey } from './records.ts'
import { listsOfRoles, tasksOfLists } from './task-sets.ts'

/** The int16 record type at the start of each streams group key. Type 18 was replaced by the metadata hash. */
const StreamsKeyType = { group: 17, member: 19, targetEpoch: 20, target: 21, current: 22, topology: 23 } as const

export const encodeStreamsRecord = (record: StreamsRecord): Encoded => ({
  key: encodeKey(record),
  value: encodeValue(record)
})

function encodeKey(record: StreamsRecord): Buffer {
  const key = { groupId: record.group, memberId: 'member' in record ? record.member : '' }
  switch (record.type) {
    case 'streams-group':
      return encodeVersioned(encodeStreamsGroupMetadataKey, key, keyOf(StreamsKeyType.group))
    case 'streams-member':
      return encodeVersioned(encodeStreamsGroupMemberMetadataKey, key, keyOf(StreamsKeyType.member))
    case 'streams-target-epoch':
      return encodeVersioned(encodeStreamsGroupTargetAssignmentMetadataKey, key, keyOf(StreamsKeyType.targetEpoch))
    case 'streams-target':
      return encodeVersioned(encodeStreamsGroupTargetAssignmentMemberKey, key, keyOf(StreamsKeyType.target))
    case 'streams-current':
      return encodeVersioned(encodeStreamsGroupCurrentMemberAssignmentKey, key, keyOf(StreamsKeyType.current))
    case 'streams-topology':
      return encodeVersioned(encodeStreamsGroupTopologyKey, key, keyOf(StreamsKeyType.topology))
  }
}

function encodeValue({ type, value }: StreamsRecord): Buffer | null {
  if (value === null) return null
  switch (type) {
    case 'streams-group':
      return encodeVersioned(encodeStreamsGroupMetadataValue, value, VALUE)
    case 'streams-member':
      return encodeVersioned(encodeStreamsGroupMemberMetadataValue, value, VALUE)
    case 'streams-target-epoch':
      return encodeVersioned(encodeStreamsGroupTargetAssignmentMetadataValue, value, VALUE)
    case 'streams-target':
      return encodeVersioned(encodeStreamsGroupTargetAssignmentMemberValue, listsOfRoles(value), VALUE)
    case 'streams-current':
      return encodeCurrent(value)
    case 'streams-topology':
      return encodeVersioned(encodeStreamsGroupTopologyValue, value, VALUE)
  }
}

/** Returns undefined for other record types. Throws if the bytes are invalid. */
export function decodeStreamsRecord(type: number, key: Buffer, value: Buffer | null): StreamsRecord | undefined {
  switch (type) {
    case StreamsKeyType.group: {
      const { groupId: group } = decodeVersioned(decodeStreamsGroupMetadataKey, key, VALUE)
      return { type: 'streams-group', group, value: value && decodeGroup(value) }
    }
    case StreamsKeyType.member: {
      const { groupId: group, memberId: member } = decodeVersioned(decodeStreamsGroupMemberMetadataKey, key, VALUE)
      return {
        type: 'streams-member',
        group,
        member,
        value: value && decodeVersioned(decodeStreamsGroupMemberMetadataValue, value)
      }
    }
    case StreamsKeyType.targetEpoch: {
      const { groupId: group } = decodeVersioned(decodeStreamsGroupTargetAssignmentMetadataKey, key, VALUE)
      return {
        type: 'streams-target-epoch',
        group,
        value: value && decodeVersioned(decodeStreamsGroupTargetAssignmentMetadataValue, value)
      }
    }
    case StreamsKeyType.target: {
      const { groupId: group, memberId: member } = decodeVersioned(
        decodeStreamsGroupTargetAssignmentMemberKey,
        key,
        VALUE
      )
      return { type: 'streams-target', group, member, value: value && decodeTarget(value) }
    }
    case StreamsKeyType.current: {
      const { groupId: group, memberId: member } = decodeVersioned(
        decodeStreamsGroupCurrentMemberAssignmentKey,
        key,
        VALUE
      )
      return { type: 'streams-current', group, member, value: value && decodeCurrent(value) }
    }
    case StreamsKeyType.topology: {
      const { groupId: group } = decodeVersioned(decodeStreamsGroupTopologyKey, key, VALUE)
      return {
        type: 'streams-topology',
        group,
        value: value && decodeVersioned(decodeStreamsGroupTopologyValue, value)
      }
    }
    default:
      return undefined
  }
}

/** The byte position of the metadata hash, which follows the version and the epoch. */
const HASH_POSITION = 6

/** Kafka's 64-bit hash rarely fits in a number. It is read as 0, so the next heartbeat bumps the group epoch. */
function decodeGroup(value: Buffer): StreamsGroupValue {
  const end = HASH_POSITION + 8
  const fits = value.length < end || Number.isSafeInteger(Number(value.readBigInt64BE(HASH_POSITION)))
  return decodeVersioned(decodeStreamsGroupMetadataValue, fits ? value : Buffer.from(value).fill(0, HASH_POSITION, end))
}

const decodeTarget = (value: Buffer): Tasks =>
  tasksOfLists(decodeVersioned(decodeStreamsGroupTargetAssignmentMemberValue, value))

function encodeCurrent({ assigned, pendingRevocation, activeSince, ...epochs }: StreamsAssignment): Buffer {
  const withEpochs = ({ active }: Tasks) =>
    taskLists(active).map(({ subtopologyId, partitions }) => ({
      subtopologyId,
      partitions,
      assignmentEpochs: partitions.map((partition) => activeSince.get(taskKey(subtopologyId, partition))!)
    }))
  const value = {
    ...epochs,
    ...listsOfRoles(assigned),
    activeTasks: withEpochs(assigned),
    activeTasksPendingRevocation: withEpochs(pendingRevocation),
    standbyTasksPendingRevocation: taskLists(pendingRevocation.standby),
    warmupTasksPendingRevocation: taskLists(pendingRevocation.warmup)
  }
  return encodeVersioned(encodeStreamsGroupCurrentMemberAssignmentValue, value, VALUE)
}

function decodeCurrent(value: Buffer): StreamsAssignment {
  const decoded = decodeVersioned(decodeStreamsGroupCurrentMemberAssignmentValue, value)
  const { memberEpoch, previousMemberEpoch, state, activeTasks, activeTasksPendingRevocation } = decoded
  const activeSince = new Map<string, number>()
  for (const { subtopologyId, partitions, assignmentEpochs } of [...activeTasks, ...activeTasksPendingRevocation]) {
    // Kafka 4.1 did not store these epochs.
    for (const [index, partition] of partitions.entries())
      activeSince.set(taskKey(subtopologyId, partition), assignmentEpochs?.[index] ?? memberEpoch)
  }
  const pendingRevocation = {
    active: taskSetOf(activeTasksPendingRevocation),
    standby: taskSetOf(decoded.standbyTasksPendingRevocation),
    warmup: taskSetOf(decoded.warmupTasksPendingRevocation)
  }
  return { memberEpoch, previousMemberEpoch, state, assigned: tasksOfLists(decoded), pendingRevocation, activeSince }
}
