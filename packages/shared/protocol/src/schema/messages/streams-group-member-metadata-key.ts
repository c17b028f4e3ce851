import { data, string } from '../schema.ts'

/** The key of a streams group member's record (type 19). */
export const streamsGroupMemberMetadataKey = data({
  name: 'StreamsGroupMemberMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0+'), string('memberId', '0+')]
})
