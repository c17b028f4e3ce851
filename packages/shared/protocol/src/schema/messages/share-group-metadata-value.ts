import { data, int32, int64 } from '../schema.ts'

/** A share group's metadata, as stored in __consumer_offsets. */
export const shareGroupMetadataValue = data({
  name: 'ShareGroupMetadataValue',
  versions: '0',
  flexible: '0+',
  fields: [int32('epoch', '0+'), int64('metadataHash', '0+')]
})
