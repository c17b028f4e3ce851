import type { DeletedTopic, RecoveredTopic } from '@gregor/tier'
import { ConflictError } from '../errors.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { callRecovery, deletedPath, recoveredTopic, recoveryFields, undeletePath } from './recovery.ts'

export const listDeletedTopics = operation({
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
  }),
  run: (session) => callRecovery<{ topics: DeletedTopic[] }>(session, deletedPath, {})
})

export const undeleteTopic = operation({
  name: 'topics undelete',
  summary: 'Restores a deleted tiered topic from the bucket.',
  route: 'POST /deleted-topics/{nameOrId}/undelete',
  runsOn: 'any broker',
  permission: { topic: 'Create' },
  input: s.object({ nameOrId: s.name('The name or id of the topic.'), ...recoveryFields }),
  result: recoveredTopic,
  async run(session, { nameOrId, dryRun, acceptLoss, keepPartialTransactions }) {
    const options = { dryRun, acceptLoss, keepPartialTransactions }
    const topic = await callRecovery<RecoveredTopic>(session, undeletePath, { ...options, topics: [nameOrId] })
    if (topic.outcome === 'failed')
      throw new ConflictError(`topic ${topic.name} was not restored. ${topic.remarks.join(' ')}`)
    return topic
  }
})
