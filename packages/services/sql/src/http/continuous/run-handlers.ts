import { type Caller, HttpError, type HttpNode, permissions, topicConfigOf } from '@gregor/http'
import { jobsOf, promotedAtOf, stateTopicOf } from '@gregor/jobs'
import { registryOf } from '@gregor/registry'
import type { RunCalls } from '../../continuous/calls.ts'
import { currentFormat, SQL_JOB_KIND } from '../../continuous/query-config.ts'
import { upstreamProgress } from '../../continuous/upstream.ts'
import { SqlError } from '../../sql-error.ts'
import { type HandlersOf, type OutcomeHandlers, withOutcomes } from '../outcomes.ts'
import { checkpointsOf, queryStatuses, writerOf } from './stored-queries.ts'

/** Returns the broker's side of `RunCalls`. */
export function runHandlers(node: HttpNode, caller: Caller): OutcomeHandlers {
  return withOutcomes({
    'sql.stateBytesMax': async () => ({
      bytes: node.config.values['sql.state.max.bytes'],
      diskBytes: node.config.values['sql.state.disk.max.bytes']
    }),
    async 'sql.messageBytesMax'({ topic }) {
      caller.require(permissions.topic.describe, topic)
      return topicConfigOf(node, topic)['max.message.bytes']
    },
    async 'sql.deleteRetentionMs'({ topic }) {
      caller.require(permissions.topic.describe, topic)
      return topicConfigOf(node, topic)['delete.retention.ms']
    },
    async 'sql.outputMove'({ name }) {
      caller.require(permissions.topic.describe, name)
      const { image } = node.metadata
      const atMs = promotedAtOf(image, name)
      if (atMs === undefined) return null
      const job = await jobsOf(node).get(node.self, name)
      return { atMs, hasState: job !== undefined && promotedAtOf(image, stateTopicOf(job)) === atMs }
    },
    'sql.timeLimits': async () => ({
      transactionMsMax: node.config.values['transaction.max.timeout.ms'],
      statementMsMax: node.config.values['sql.query.timeout.ms']
    }),
    async 'sql.writtenColumns'({ topic }) {
      caller.require(permissions.topic.read, topic)
      return (await writerOf(node, topic, { readCommitted: false }))?.output.columns ?? null
    },
    async 'sql.checkpoints'({ name }) {
      const job = await jobsOf(node).get(caller, name)
      return job?.kind === SQL_JOB_KIND ? checkpointsOf(node, job) : []
    },
    async 'sql.registerSchema'({ subject, isWidened, ...schema }) {
      try {
        // Avro cannot read a long as a decimal, so the default level would stop a query at its first fraction.
        return (await registryOf(node).register(caller, subject, schema, { skipsDefaultLevel: isWidened })).id
      } catch (error) {
        if (!(isWidened && error instanceof HttpError && error.status === 409)) throw error
        throw new SqlError(
          'invalid',
          `The result needs wider types, which the compatibility level that is set for the subject ${subject} does not allow. To allow them, run \`gregor schemas compatibility ${subject} --set none\`. A query that has stopped then continues by itself, and earlier records keep their schemas.`
        )
      }
    },
    async 'sql.raiseLevel'({ level }) {
      await jobsOf(node).raiseLevel(level, 'This query')
      return null
    },
    async 'sql.amend'({ config, ...job }) {
      await jobsOf(node).raiseLevel(currentFormat.level, 'Rebuilding a query')
      await jobsOf(node).amend(caller, job, config)
      return null
    },
    async 'sql.retentionMs'({ topic }) {
      caller.require(permissions.topic.describe, topic)
      const { 'cleanup.policy': policy, 'retention.ms': retentionMs } = topicConfigOf(node, topic)
      return policy.includes('delete') && retentionMs >= 0 ? retentionMs : null
    },
    async 'sql.upstream'({ topic }) {
      caller.require(permissions.topic.read, topic)
      if ((await writerOf(node, topic)) === undefined) return null
      return upstreamProgress(topic, await queryStatuses(node, node.self))
    }
  } satisfies HandlersOf<RunCalls>)
}
