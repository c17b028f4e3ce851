import { data, int32, int64 } from '../schema.ts'

/** The group epoch for which a share group's target assignment was computed. */
export const shareGroupTargetAssignmentMetadataValue = data({
  name: 'ShareGroupTargetAssignmentMetadataValue',
  versions: '0',
  flexible: '0+',
  fields: [int32('assignmentEpoch', '0+'), int64('assignmentTimestamp', '0+', { tag: 0, ignorable: true })]
})
