import { data, string } from '../schema.ts'

/** The __consumer_offsets key (record type 16) for a resolved regular expression of a consumer group (KIP-848). */
export const consumerGroupRegularExpressionKey = data({
  name: 'ConsumerGroupRegularExpressionKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('regularExpression', '0')]
})
