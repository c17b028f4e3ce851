import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a consumer group member (KIP-848). Its record type is 5. */
export const consumerGroupMemberMetadataKey = data({
  name: 'ConsumerGroupMemberMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
