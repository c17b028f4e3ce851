import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a share group's list of partitions with state (KIP-932). Its record type is 15. */
export const shareGroupStatePartitionMetadataKey = data({
  name: 'ShareGroupStatePartitionMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
