import { data, int32, string, uuid } from '../schema.ts'

/** Key of an update in __share_group_state; its leading int16 is 1. */
export const shareUpdateKey = data({
  name: 'ShareUpdateKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), uuid('topicId', '0'), int32('partition', '0')]
})
