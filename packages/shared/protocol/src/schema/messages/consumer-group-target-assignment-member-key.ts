import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a member's target assignment (KIP-848). Its record type is 7. */
export const consumerGroupTargetAssignmentMemberKey = data({
  name: 'ConsumerGroupTargetAssignmentMemberKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
