import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'

const groupEvent = s.object({
  atMs: s.number(),
  what: s.string(),
  epoch: s.integer(),
  detail: s.string(),
  member: s.optional(s.string()),
  instance: s.optional(s.nullable(s.string())),
  clientId: s.optional(s.string()),
  clientHost: s.optional(s.string()),
  partitions: s.optional(
    s.array(
      s.object({ ...s.partitionFields, committedOffset: s.nullable(s.integer()) }),
      'The partitions that the member had when it left.'
    )
  ),
  morePartitions: s.optional(s.integer('The number of partitions that are not listed.'))
})

const groupHistory = s.object({
  group: s.string(),
  coordinator: s.integer(),
  sinceMs: s.number('The coordinator has no events from before this time.'),
  events: s.array(groupEvent, 'Oldest first.'),
  members: s.array(
    s.object({ member: s.string(), heardAtMs: s.number() }),
    'The time of the last contact with each member.'
  )
})

export type GroupHistory = s.Infer<typeof groupHistory>

export const describeHistory = nodeOperation({
  name: 'groups describe history',
  summary: 'Returns the recent events of a group: which members joined and left, and why.',
  route: 'GET /groups/{group}/history',
  runsOn: 'coordinator',
  permission: { group: 'Describe' },
  input: s.object({ group: s.string('The group id.') }),
  result: groupHistory
})
