import { type Caller, type HttpNode, permissions } from '@gregor/http'
import { jobsOf, requireChange, stateTopicOf } from '@gregor/jobs'
import { asBroker } from '@gregor/runtime'
import type { StoredQuery } from '../../continuous/calls.ts'
import type { CompareCalls } from '../../continuous/compare/calls.ts'
import { viewPoint } from '../../continuous/compare/point.ts'
import { SQL_JOB_KIND } from '../../continuous/query-config.ts'
import { servedConfig } from '../../continuous/rebuild/served-config.ts'
import { SqlError } from '../../sql-error.ts'
import { type HandlersOf, type OutcomeHandlers, withOutcomes } from '../outcomes.ts'
import { surveyQueries } from './stored-queries.ts'

/** Returns the broker's side of `CompareCalls`. */
export function compareHandlers(node: HttpNode, caller: Caller): OutcomeHandlers {
  const viewOf = async (name: string): Promise<StoredQuery> => {
    caller.require(permissions.topic.read, name)
    const job = (await jobsOf(node).get(node.self, name)) as StoredQuery | undefined
    if (job?.kind !== SQL_JOB_KIND)
      throw new SqlError('not-found', `There is no materialized view ${name}. SHOW QUERIES lists the queries.`)
    if (job.config.kind === 'view') return job
    throw new SqlError(
      'invalid',
      `${name} is a stream, and only a materialized view can be verified. A stream's rows have no identity, and its old ones expire.`
    )
  }
  return withOutcomes({
    async 'sql.viewPoint'({ name }) {
      const job = await viewOf(name)
      const stateTopic = stateTopicOf(job)
      if (node.metadata.image.topicByName(stateTopic) === undefined) return { job, checkpoint: undefined, ends: [] }
      const point = await asBroker(node, (session) => viewPoint(session, name, stateTopic), { signal: node.stopping })
      return { ...point, job: { ...job, config: servedConfig(job.config, point.checkpoint) } }
    },
    async 'sql.viewActivity'({ name }) {
      await viewOf(name)
      const { queries, upstreamOf } = await surveyQueries(node, caller)
      const { state = 'unknown', lag = null, restarts = 0 } = queries.get(name) ?? {}
      return { state, lag, restarts, upstream: upstreamOf(name) }
    },
    async 'sql.checkChange'({ name }) {
      requireChange(caller, await viewOf(name))
      return null
    },
    'sql.refreshLimits': async () => ({
      readBytes: node.config.values['sql.query.max.bytes'],
      timeoutMs: node.config.values['sql.query.timeout.ms'],
      reservedBytes: node.config.values['log.dir.reserved.bytes'],
      queriesMax: node.config.values['sql.max.concurrent.queries']
    })
  } satisfies HandlersOf<CompareCalls>)
}
