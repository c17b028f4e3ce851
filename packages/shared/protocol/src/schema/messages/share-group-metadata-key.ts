import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a share group (KIP-932). Its record type is 11. */
export const shareGroupMetadataKey = data({
  name: 'ShareGroupMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
