import { array, data, string, struct } from '../schema.ts'

const taskIds = struct('TaskIds', [string('subtopologyId', '0+'), array('partitions', '0+', 'int32')])

/** A streams group member's target assignment. */
export const streamsGroupTargetAssignmentMemberValue = data({
  name: 'StreamsGroupTargetAssignmentMemberValue',
  versions: '0',
  flexible: '0+',
  fields: [
    array('activeTasks', '0+', taskIds),
    array('standbyTasks', '0+', taskIds),
    array('warmupTasks', '0+', taskIds)
  ]
})
