import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a consumer group member's current assignment (KIP-848). Its record type is 8. */
export const consumerGroupCurrentMemberAssignmentKey = data({
  name: 'ConsumerGroupCurrentMemberAssignmentKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
