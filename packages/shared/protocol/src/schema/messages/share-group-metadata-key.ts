import { data, string } from '../schema.ts'

/** Key of a share group in __consumer_offsets (KIP-932); its leading int16 is 11. */
export const shareGroupMetadataKey = data({
  name: 'ShareGroupMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0')]
})
