import { data, string } from '../schema.ts'

/** Key of the target assignment of a share group's member in __consumer_offsets (KIP-932); its leading int16 is 13. */
export const shareGroupTargetAssignmentMemberKey = data({
  name: 'ShareGroupTargetAssignmentMemberKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
