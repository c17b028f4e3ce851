import { array, data, int32, int8, string, struct } from '../schema.ts'

const taskIds = struct('TaskIds', [
  string('subtopologyId', '0+'),
  array('partitions', '0+', 'int32'),
  array('assignmentEpochs', '0+', 'int32', { nullable: '0+', default: null, tag: 0 })
])

/** A streams group member's current assignment, including the tasks pending revocation. */
export const streamsGroupCurrentMemberAssignmentValue = data({
  name: 'StreamsGroupCurrentMemberAssignmentValue',
  versions: '0',
  flexible: '0+',
  fields: [
    int32('memberEpoch', '0+'),
    int32('previousMemberEpoch', '0+'),
    int8('state', '0+'),
    array('activeTasks', '0+', taskIds),
    array('standbyTasks', '0+', taskIds),
    array('warmupTasks', '0+', taskIds),
    array('activeTasksPendingRevocation', '0+', taskIds),
    array('standbyTasksPendingRevocation', '0+', taskIds),
    array('warmupTasksPendingRevocation', '0+', taskIds)
  ]
})
