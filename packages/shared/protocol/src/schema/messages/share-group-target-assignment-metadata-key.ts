import { data, string } from '../schema.ts'

/** The __consumer_offsets key for the epoch of a share group's target assignment (KIP-932). Its record type is 12. */
export const shareGroupTargetAssignmentMetadataKey = data({
  name: 'ShareGroupTargetAssignmentMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
