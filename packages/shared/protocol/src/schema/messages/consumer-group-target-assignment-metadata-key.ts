import { data, string } from '../schema.ts'

/** The __consumer_offsets key for the epoch of a consumer group's target assignment (KIP-848). Its record type is 6. */
export const consumerGroupTargetAssignmentMetadataKey = data({
  name: 'ConsumerGroupTargetAssignmentMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
