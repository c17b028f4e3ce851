import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { listedGroupFields } from './all-groups.ts'
import { groupLags, totalLag } from './lag.ts'

export const listGroups = operation({
  name: 'groups list',
  summary: 'Lists the groups that the caller may see, with their lag.',
  route: 'GET /groups',
  permission: { group: 'Describe', topic: 'Describe' },
  input: s.object({}),
  result: s.object({
    groups: s.array(
      s.object({ ...listedGroupFields, lag: s.nullable(s.integer('Null unless the lag of every partition is known.')) })
    ),
    missing: s.array(s.string(), 'One error message for each coordinator that did not respond.')
  }),
  async run(session) {
    const { groups, unlisted } = await groupLags(session)
    return {
      groups: groups.map(({ partitions, isComplete, ...group }) => ({
        ...group,
        lag: isComplete ? totalLag(partitions) : null
      })),
      missing: unlisted
    }
  }
})
