import { data, string } from '../schema.ts'

/** The __consumer_offsets key for a classic group. Its record type is 2. */
export const groupMetadataKey = data({
  name: 'GroupMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('group', '0')]
})
