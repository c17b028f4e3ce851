import { data, string } from '../schema.ts'

/** The __consumer_offsets key for the partitions for which a share group has state (KIP-932). Its record type is 15. */
export const shareGroupStatePartitionMetadataKey = data({
  name: 'ShareGroupStatePartitionMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
