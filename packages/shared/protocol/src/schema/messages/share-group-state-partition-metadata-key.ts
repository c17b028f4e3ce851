import { data, string } from '../schema.ts'

/** Key of the partitions in which a share group has a state in __consumer_offsets (KIP-932); its leading int16 is 15. */
export const shareGroupStatePartitionMetadataKey = data({
  name: 'ShareGroupStatePartitionMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
