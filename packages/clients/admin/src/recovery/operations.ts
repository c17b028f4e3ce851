import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'

/** The caller needs no credentials for the bucket. The timeout is long, because it may hold millions of objects. */
const recovery = { runsOn: 'any broker', timeoutMs: 3_600_000 } as const

const recoveryFields = {
  dryRun: s.optional(s.boolean('Only report what would be restored.')),
  acceptLoss: s.optional(s.boolean('If objects are missing from the bucket, discard the records before the gap.')),
  keepPartialTransactions: s.optional(
    s.boolean('Keep transactions committed even if the bucket may lack some of their records.')
  )
}

const recoveredTopic = s.object({
  name: s.string(),
  topicId: s.string(),
  outcome: s.oneOf(
    ['restored', 'exists', 'deleted', 'failed'],
    'In a dry run, the value "restored" means that the topic can be restored.'
  ),
  remarks: s.array(s.string(), 'Differences from the original topic, or the reason for the failure.'),
  partitions: s.array(
    s.object({
      partition: s.integer(),
      startOffset: s.integer(),
      endOffset: s.integer('The offset of the next record.'),
      bytes: s.integer(),
      newestMs: s.nullable(s.number('The largest record timestamp in the last object.')),
      gaps: s.array(
        s.object({ startOffset: s.integer(), endOffset: s.integer() }),
        'The offset ranges that are missing from the bucket.'
      )
    })
  )
})

export const listDeletedTopics = nodeOperation({
  name: 'topics deleted',
  summary: 'Lists the deleted tiered topics that can be restored.',
  route: 'GET /deleted-topics',
  runsOn: 'any broker',
  permission: { topic: 'Describe' },
  input: s.object({}),
  result: s.object({
    topics: s.array(
      s.object({
        name: s.string(),
        topicId: s.string(),
        partitions: s.integer(),
        deletedMs: s.number(),
        untilMs: s.number('After this time, the objects of the topic are deleted from the bucket.')
      })
    )
  })
})

export const undeleteTopic = nodeOperation({
  ...recovery,
  name: 'topics undelete',
  summary: 'Restores a deleted tiered topic from the bucket.',
  route: 'POST /deleted-topics/{nameOrId}/undelete',
  permission: { topic: 'Create' },
  input: s.object({ nameOrId: s.name('The name or id of the topic.'), ...recoveryFields }),
  result: recoveredTopic
})

export const restoreCluster = nodeOperation({
  ...recovery,
  name: 'restore',
  summary: 'Recreates the tiered topics of a lost cluster from its bucket.',
  route: 'POST /tier/restore',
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
  })
})
