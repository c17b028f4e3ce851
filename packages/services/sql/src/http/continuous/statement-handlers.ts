import { type Caller, type HttpNode, permissions } from '@gregor/http'
import { groupIdOf, jobsOf, requireChange } from '@gregor/jobs'
import type { StatementCalls, StoredQuery } from '../../continuous/calls.ts'
import { inputTopicsOf, type QueryConfig, rejectedTopicOf, SQL_JOB_KIND } from '../../continuous/query-config.ts'
import type { ListingCalls } from '../../continuous/standstill.ts'
import { cycleOf } from '../../continuous/statements/cycles.ts'
import { SqlError } from '../../sql-error.ts'
import { type HandlersOf, type OutcomeHandlers, withOutcomes } from '../outcomes.ts'
import { compareHandlers } from './compare-handlers.ts'
import { guardRejected, safetyOf } from './query-topics.ts'
import { runHandlers } from './run-handlers.ts'
import { configInEffect, queryStatuses, surveyQueries } from './stored-queries.ts'

/** Returns the broker-side handlers for `StatementCalls` and `RunCalls`. */
export function statementHandlers(node: HttpNode, caller: Caller): OutcomeHandlers {
  const handlers = withOutcomes({
    async 'sql.query'({ name }) {
      const job = await jobsOf(node).get(caller, name)
      if (job === undefined) return null
      if (job.kind !== SQL_JOB_KIND) throw new SqlError('invalid', `${name} is the name of a job that is not a query.`)
      const config = await configInEffect(node, job as StoredQuery)
      return { job: { ...job, config }, groupId: groupIdOf(job), isOwn: job.owner === caller.principal }
    },
    async 'sql.status'({ name }) {
      const job = await jobsOf(node).get(caller, name)
      if (job?.kind !== SQL_JOB_KIND) return null
      return { ...(await jobsOf(node).statuses([job]))[0]!, config: job.config as QueryConfig }
    },
    'sql.queries': () => queryStatuses(node, caller),
    async 'sql.listQueries'() {
      const { queries, visible, upstreamOf } = await surveyQueries(node, caller)
      return [...queries.values()]
        .filter(({ name }) => visible.has(name))
        .map((query) => ({ ...query, upstream: upstreamOf(query.name) }))
    },
    async 'sql.checkCreate'({ name, topics, owner }) {
      for (const topic of [name, rejectedTopicOf(name)]) caller.require(permissions.topic.write, topic)
      // A view reads its topic to find the keys that it has to delete.
      caller.require(permissions.topic.read, name)
      if (owner === null) await jobsOf(node).checkCreate(name)
      else requireChange(caller, { owner })
      await checkCycles(node, name, topics)
      return null
    },
    async 'sql.safety'({ topics }) {
      for (const topic of topics) caller.require(permissions.topic.describe, topic)
      return { topics: topics.map((topic) => safetyOf(node, topic)), defaults: safetyOf(node, '') }
    },
    async 'sql.guardRejected'({ name, topics }) {
      caller.require(permissions.topic.write, rejectedTopicOf(name))
      await guardRejected(node, name, topics)
      return null
    },
    async 'sql.create'({ name, config }) {
      await jobsOf(node).create(caller, { name, kind: SQL_JOB_KIND, config, taskCount: config.options.tasks ?? 1 })
      return null
    },
    async 'sql.replace'({ previous, config }) {
      // The state reaches the output only through a definition whose inputs its owner may read.
      await jobsOf(node).replace(caller, previous, {
        config,
        taskCount: previous.taskCount,
        keepState: true,
        outlivesOwner: true
      })
      return null
    },
    async 'sql.drop'({ name }) {
      await jobsOf(node).delete(caller, name)
      return null
    }
  } satisfies HandlersOf<StatementCalls & ListingCalls>)
  return { ...runHandlers(node, caller), ...compareHandlers(node, caller), ...handlers }
}

async function checkCycles(node: HttpNode, name: string, topics: readonly string[]): Promise<void> {
  const queries = await queryStatuses(node, node.self)
  const inputs = new Map(queries.map((query) => [query.name, inputTopicsOf(query.config)]))
  const cycle = cycleOf(name, topics, (query) => inputs.get(query))
  if (cycle === undefined) return
  // The other queries in the cycle may belong to other users, so the message does not name them.
  const through = cycle.length > 1 ? `, through ${cycle[0]}` : ''
  throw new SqlError(
    'invalid',
    `The query would read its own output${through}, and so would never end. Choose another name.`
  )
}
