import { data, string } from '../schema.ts'

/** Key of a member of a share group in __consumer_offsets (KIP-932); its leading int16 is 10. */
export const shareGroupMemberMetadataKey = data({
  name: 'ShareGroupMemberMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), string('memberId', '0')]
})
