import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a share group member (KIP-932). Its record type is 10. */
export const shareGroupMemberMetadataKey = data({
  name: 'ShareGroupMemberMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
