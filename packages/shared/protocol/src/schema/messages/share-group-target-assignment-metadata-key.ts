import { data, string } from '../schema.ts'

/** Key of the epoch of a share group's target assignment in __consumer_offsets (KIP-932); its leading int16 is 12. */
export const shareGroupTargetAssignmentMetadataKey = data({
  name: 'ShareGroupTargetAssignmentMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
