import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a share group member's target assignment (KIP-932). Its record type is 13. */
export const shareGroupTargetAssignmentMemberKey = data({
  name: 'ShareGroupTargetAssignmentMemberKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
