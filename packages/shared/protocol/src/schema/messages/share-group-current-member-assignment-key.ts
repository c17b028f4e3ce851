import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a share group member's current assignment (KIP-932). Its record type is 14. */
export const shareGroupCurrentMemberAssignmentKey = data({
  name: 'ShareGroupCurrentMemberAssignmentKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
