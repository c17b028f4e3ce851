import { data, int32, int64 } from '../schema.ts'

/** The epoch of a streams group's target assignment, and the time at which the assignment was computed. */
export const streamsGroupTargetAssignmentMetadataValue = data({
  name: 'StreamsGroupTargetAssignmentMetadataValue',
  versions: '0',
  flexible: '0+',
  fields: [int32('assignmentEpoch', '0+'), int64('assignmentTimestamp', '0+', { default: 0, tag: 0, ignorable: true })]
})
