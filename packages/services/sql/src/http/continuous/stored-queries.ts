import { upstreamNotes, withUpstream } from '@gregor/admin/jobs/upstream-notes'
import type { Isolation } from '@gregor/client'
import type { Caller, HttpNode } from '@gregor/http'
import { type JobDefinition, jobsOf, stateTopicOf } from '@gregor/jobs'
import { asBroker } from '@gregor/runtime'
import type { QueryStatus } from '../../continuous/calls.ts'
import { type QueryConfig, rejectedTopicOf, SQL_JOB_KIND } from '../../continuous/query-config.ts'
import { servedConfig } from '../../continuous/rebuild/served-config.ts'
import type { Checkpoint } from '../../continuous/run/checkpoint.ts'
import { lastCheckpoint } from '../../continuous/run/last-checkpoint.ts'
import { staleNotes } from '../../continuous/standstill.ts'

/** Looks up a query without checking the caller's permissions. */
async function storedQuery(node: HttpNode, name: string): Promise<JobDefinition<QueryConfig> | undefined> {
  const job = await jobsOf(node).get(node.self, name)
  return job?.kind === SQL_JOB_KIND ? (job as JobDefinition<QueryConfig>) : undefined
}

export async function queryStatuses(
  node: HttpNode,
  caller: Caller
): Promise<(QueryStatus & { readonly restarts: number })[]> {
  const jobs = await jobsOf(node).list(caller)
  return jobs
    .filter(({ kind }) => kind === SQL_JOB_KIND)
    .map((job) => ({ ...job, config: job.config as unknown as QueryConfig }))
}

/** Returns all queries by name, the names that the caller may see, and what the caller is told about a query's upstream. */
export async function surveyQueries(node: HttpNode, caller: Caller) {
  const queries = new Map((await queryStatuses(node, node.self)).map((query) => [query.name, query]))
  const visible = new Set((await jobsOf(node).definitions(caller)).map(({ name }) => name))
  return { queries, visible, upstreamOf: (name: string) => upstreamNotes(name, queries, visible) }
}

/** Every query has a rejected-records topic, so checking for it avoids reading the job definitions in most lookups. */
const mayHaveWriter = (node: HttpNode, topic: string): boolean =>
  node.metadata.image.topicByName(rejectedTopicOf(topic)) !== undefined

/** See `staleNotes`. It asks only for the states of the queries that feed the topic. */
export async function staleNotesOf(node: HttpNode, caller: Caller, topic: string): Promise<string[]> {
  if (!mayHaveWriter(node, topic)) return []
  const jobs = jobsOf(node)
  const [all, own] = await Promise.all([jobs.definitions(node.self), jobs.definitions(caller)])
  const queries = all.filter(({ kind }) => kind === SQL_JOB_KIND)
  const feeding = withUpstream(
    topic,
    new Map(queries.map(({ name, config }) => [name, { config: config as QueryConfig }]))
  )
  const statuses = await jobs.statuses(queries.filter(({ name }) => feeding.has(name)))
  const states = statuses.map(
    ({ name, state, details, config }) => [name, { state, details, config: config as unknown as QueryConfig }] as const
  )
  return staleNotes(topic, new Map(states), new Set(own.map(({ name }) => name)))
}

const withoutWaiting = { readCommitted: true }

export async function checkpointsOf(
  node: HttpNode,
  job: JobDefinition,
  isolation: Isolation = withoutWaiting
): Promise<Checkpoint[]> {
  const topic = stateTopicOf(job)
  if (node.metadata.image.topicByName(topic) === undefined) return []
  const all = await asBroker(node, (session) =>
    Promise.all(Array.from({ length: job.taskCount }, (_, task) => lastCheckpoint(session, { topic, task }, isolation)))
  )
  return all.filter((checkpoint) => checkpoint !== undefined)
}

export async function configInEffect(
  node: HttpNode,
  job: JobDefinition<QueryConfig>,
  isolation?: Isolation
): Promise<QueryConfig> {
  const { config } = job
  return config.next === undefined ? config : servedConfig(config, (await checkpointsOf(node, job, isolation))[0])
}

/**
 * Returns the query that writes a topic. Its output columns are exact, and are known even before the topic has any
 * records.
 */
export async function writerOf(node: HttpNode, topic: string, isolation?: Isolation): Promise<QueryConfig | undefined> {
  if (!mayHaveWriter(node, topic)) return undefined
  const job = await storedQuery(node, topic)
  return job && configInEffect(node, job, isolation)
}
