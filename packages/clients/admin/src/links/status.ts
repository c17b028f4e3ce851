import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'
import { topicProblems } from './differences.ts'
import { problemFields } from './fields.ts'

const progressFields = {
  recoveryPointSeconds: s.nullable(
    s.number(
      'How many seconds of writes a failover would lose in the partition that is furthest behind. Null if that is unknown, or if no mirror is read-only.'
    )
  ),
  lag: s.nullable(
    s.integer('The number of source offsets that are not yet committed in this cluster. Null if unknown.')
  )
}

const mirror = s.object({
  topic: s.string(),
  state: s.oneOf(['copying', 'paused', 'stopped', 'source-deleted', 'promoting', 'closing', 'promoted', 'failed-over']),
  sinceMs: s.number(),
  partitions: s.integer(),
  ...progressFields,
  lostSeconds: s.nullable(s.number('The recovery point at the time of a failover.'))
})

const link = s.object({
  name: s.string(),
  state: s.oneOf(['running', 'paused', 'ended']),
  bootstrap: s.array(s.string()),
  sourceClusterId: s.string(),
  forwardsWrites: s.boolean(),
  copiesGroups: s.boolean('Whether the link copies the offsets of any groups.'),
  healthy: s.boolean('False if there are problems or incidents.'),
  ...progressFields,
  offsetsAgeSeconds: s.nullable(s.number('The age of the group offsets that were last applied.')),
  copiedGroups: s.integer(),
  localGroups: s.array(
    s.string(),
    'Groups of the source that read a mirror in this cluster, or have committed to one since the source last did. The link leaves those offsets alone, and copies the others.'
  ),
  missingUsers: s.array(s.string(), 'Users of the source cluster that have no credentials in this cluster.'),
  mirrors: s.array(mirror),
  problems: topicProblems(),
  differences: topicProblems(
    'What an application would not find here after a change of sides. For a link that has ended, what differed then.'
  ),
  incidents: s.array(
    s.object({ ...problemFields, topic: s.string(), partition: s.nullable(s.integer()), atMs: s.number() }),
    'Events in which records were lost or removed. They are listed until they are acknowledged.'
  )
})

export type LinkStatus = s.Infer<typeof link>

export const describeLinks = nodeOperation({
  name: 'link status',
  summary: 'Returns the state, the recovery point and the problems of each link.',
  route: 'GET /links',
  runsOn: 'any broker',
  timeoutMs: 10_000,
  permission: { cluster: 'Describe' },
  input: s.object({ name: s.optional(s.name('Only this link.')) }),
  result: s.object({ links: s.array(link) })
})
