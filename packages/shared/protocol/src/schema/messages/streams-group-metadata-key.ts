import { data, string } from '../schema.ts'

/** The key of a streams group's main record (type 17). */
export const streamsGroupMetadataKey = data({
  name: 'StreamsGroupMetadataKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0+')]
})
