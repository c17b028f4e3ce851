import { data, int32, string, uuid } from '../schema.ts'

/** The __share_group_state key for a snapshot. Its record type is 0. */
export const shareSnapshotKey = data({
  name: 'ShareSnapshotKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0'), uuid('topicId', '0'), int32('partition', '0')]
})
