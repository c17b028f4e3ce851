import { data, string } from '../schema.ts'

/** The key of a streams group member's current assignment (type 22). */
export const streamsGroupCurrentMemberAssignmentKey = data({
  name: 'StreamsGroupCurrentMemberAssignmentKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0+'), string('memberId', '0+')]
})
