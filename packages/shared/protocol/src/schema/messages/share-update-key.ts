import { data, int32, string, uuid } from '../schema.ts'

/** The __share_group_state key for an update. Its record type is 1. */
export const shareUpdateKey = data({
  name: 'ShareUpdateKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), uuid('topicId', '0'), int32('partition', '0')]
})
