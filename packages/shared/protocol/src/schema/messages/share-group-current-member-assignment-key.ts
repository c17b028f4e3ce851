import { data, string } from '../schema.ts'

/** Key of what a member of a share group has in __consumer_offsets (KIP-932); its leading int16 is 14. */
export const shareGroupCurrentMemberAssignmentKey = data({
  name: 'ShareGroupCurrentMemberAssignmentKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
