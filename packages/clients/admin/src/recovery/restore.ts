import type { RestoreReport } from '@gregor/tier'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { callRecovery, recoveredTopic, recoveryFields, restorePath } from './recovery.ts'

export const restoreCluster = operation({
  name: 'restore',
  summary: 'Recreates the tiered topics of a lost cluster from its bucket.',
  route: 'POST /tier/restore',
  runsOn: 'any broker',
  permission: { cluster: ['Alter', 'Create'] },
  input: s.object({
    from: s.name('The bucket, as in s3://name/prefix. The brokers must be configured to use it.'),
    topics: s.optional(s.array(s.name(), 'The names or ids of the topics. Default: all.')),
    force: s.optional(s.boolean('Take over the bucket even if the former cluster is still running.')),
    ...recoveryFields
  }),
  result: s.object({
    formerCluster: s.nullable(s.string('The cluster that owned the bucket. Null if this cluster was the owner.')),
    lastSeenMs: s.nullable(s.number("The time of that cluster's last heartbeat.")),
    topics: s.array(recoveredTopic),
    otherTopics: s.nullable(
      s.object(
        { count: s.integer(), names: s.array(s.string(), 'May be truncated.') },
        'The topics that were not tiered. Null if unknown.'
      )
    )
  }),
  run: (session, input) => callRecovery<RestoreReport>(session, restorePath, input)
})
