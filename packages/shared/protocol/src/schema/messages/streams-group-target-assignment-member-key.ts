import { data, string } from '../schema.ts'

/** The key of a streams group member's target assignment (type 21). */
export const streamsGroupTargetAssignmentMemberKey = data({
  name: 'StreamsGroupTargetAssignmentMemberKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0+'), string('memberId', '0+')]
})
