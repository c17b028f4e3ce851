import {
  decodeStreamsGroupCurrentMemberAssignmentValue,
  encodeStreamsGroupCurrentMemberAssignmentValue
} from '@gregor/protocol/messages/streams-group-current-member-assignment-value'
import {
  decodeStreamsGroupMemberMetadataValue,
  encodeStreamsGroupMemberMetadataValue
} from '@gregor/protocol/messages/streams-group-member-metadata-value'
import {
  decodeStreamsGroupMetadataValue,
  encodeStreamsGroupMetadataValue
} from '@gregor/protocol/messages/streams-group-metadata-value'
import {
  decodeStreamsGroupTargetAssignmentMemberValue,
  encodeStreamsGroupTargetAssignmentMemberValue
} from '@gregor/protocol/messages/streams-group-target-assignment-member-value'
import {
  decodeStreamsGroupTargetAssignmentMetadataValue,
  encodeStreamsGroupTargetAssignmentMetadataValue
} from '@gregor/protocol/messages/streams-group-target-assignment-metadata-value'
import {
  decodeStreamsGroupTopologyValue,
  encodeStreamsGroupTopologyValue
} from '@gregor/protocol/messages/streams-group-topology-value'
import { converted, message, type RecordFormats, type ValueFormat } from '../record-format.ts'
import { taskLists, type Tasks, taskSetOf } from './assignors/tasks.ts'
import { type StreamsAssignment, type StreamsGroupValue, type StreamsRecord, taskKey } from './records.ts'
import { listsOfRoles, tasksOfLists } from './task-sets.ts'

/** The byte position of the metadata hash, which follows the version and the epoch. */
const HASH_POSITION = 6

const storedGroup = message(encodeStreamsGroupMetadataValue, decodeStreamsGroupMetadataValue)

const group: ValueFormat<StreamsGroupValue> = {
  encode: storedGroup.encode,
  /** Kafka's 64-bit hash rarely fits in a number. It is read as 0, so the next heartbeat bumps the group epoch. */
  decode(bytes) {
    const end = HASH_POSITION + 8
    const fits = bytes.length < end || Number.isSafeInteger(Number(bytes.readBigInt64BE(HASH_POSITION)))
    return storedGroup.decode(fits ? bytes : Buffer.from(bytes).fill(0, HASH_POSITION, end))
  }
}

const target = converted(
  message(encodeStreamsGroupTargetAssignmentMemberValue, decodeStreamsGroupTargetAssignmentMemberValue),
  listsOfRoles,
  tasksOfLists
)

const current = converted(
  message(encodeStreamsGroupCurrentMemberAssignmentValue, decodeStreamsGroupCurrentMemberAssignmentValue),
  ({ assigned, pendingRevocation, activeSince, ...epochs }: StreamsAssignment) => {
    const withEpochs = ({ active }: Tasks) =>
      taskLists(active).map(({ subtopologyId, partitions }) => ({
        subtopologyId,
        partitions,
        assignmentEpochs: partitions.map((partition) => activeSince.get(taskKey(subtopologyId, partition))!)
      }))
    return {
      ...epochs,
      ...listsOfRoles(assigned),
      activeTasks: withEpochs(assigned),
      activeTasksPendingRevocation: withEpochs(pendingRevocation),
      standbyTasksPendingRevocation: taskLists(pendingRevocation.standby),
      warmupTasksPendingRevocation: taskLists(pendingRevocation.warmup)
    }
  },
  (decoded) => {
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
)

/** Key type 18 was replaced by the metadata hash. */
export const streamsFormats: RecordFormats<StreamsRecord> = {
  'streams-group': { keyType: 17, key: ['group'], value: group },
  'streams-member': {
    keyType: 19,
    key: ['group', 'member'],
    value: message(encodeStreamsGroupMemberMetadataValue, decodeStreamsGroupMemberMetadataValue)
  },
  'streams-target-epoch': {
    keyType: 20,
    key: ['group'],
    value: message(encodeStreamsGroupTargetAssignmentMetadataValue, decodeStreamsGroupTargetAssignmentMetadataValue)
  },
  'streams-target': { keyType: 21, key: ['group', 'member'], value: target },
  'streams-current': { keyType: 22, key: ['group', 'member'], value: current },
  'streams-topology': {
    keyType: 23,
    key: ['group'],
    value: message(encodeStreamsGroupTopologyValue, decodeStreamsGroupTopologyValue)
  }
}
