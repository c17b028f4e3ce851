import { data, string } from '../schema.ts'

/** The key of a streams group's assignment epoch (type 20). */
export const streamsGroupTargetAssignmentMetadataKey = data({
  name: 'StreamsGroupTargetAssignmentMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0+')]
})
