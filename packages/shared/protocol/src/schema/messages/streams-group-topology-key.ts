import { data, string } from '../schema.ts'

/** The key of a streams group's topology (type 23). */
export const streamsGroupTopologyKey = data({
  name: 'StreamsGroupTopologyKey',
  versions: '0',
  flexible: 'none',
  fields: [string('groupId', '0+')]
})
