import { data, int32, string, uuid } from '../schema.ts'

/** Key of a snapshot in __share_group_state; its leading int16 is 0. */
export const shareSnapshotKey = data({
  name: 'ShareSnapshotKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), uuid('topicId', '0'), int32('partition', '0')]
})
