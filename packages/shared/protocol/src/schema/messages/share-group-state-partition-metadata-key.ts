import { data, string } from '../schema.ts'

/** The __consumer_offsets key that tracks which partitions have share group state (KIP-932). Its record type is 15. */
export const shareGroupStatePartitionMetadataKey = data({
  name: 'ShareGroupStatePartitionMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
