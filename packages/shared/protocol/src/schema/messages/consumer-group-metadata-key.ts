import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a consumer group (KIP-848). Its record type is 3. */
export const consumerGroupMetadataKey = data({
  name: 'ConsumerGroupMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
