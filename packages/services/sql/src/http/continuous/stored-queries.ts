import type { Caller, HttpNode } from '@gregor/http'
import { type JobDefinition, jobsOf } from '@gregor/jobs'
import type { QueryStatus } from '../../continuous/calls.ts'
import { type QueryConfig, rejectedTopicOf, SQL_JOB_KIND } from '../../continuous/query-config.ts'
import type { Column } from '../../engine/database.ts'

/** Looks up a query without checking the caller's permissions. */
async function storedQuery(node: HttpNode, name: string): Promise<JobDefinition<QueryConfig> | undefined> {
  const job = await jobsOf(node).get(node.self, name)
  return job?.kind === SQL_JOB_KIND ? (job as JobDefinition<QueryConfig>) : undefined
}

export async function queryStatuses(node: HttpNode, caller: Caller): Promise<QueryStatus[]> {
  const jobs = await jobsOf(node).list(caller)
  return jobs
    .filter(({ kind }) => kind === SQL_JOB_KIND)
    .map((job) => ({ ...job, config: job.config as unknown as QueryConfig }))
}

/**
 * Returns the columns of a query's output topic. They are exact, and are known even before the topic has any records.
 */
export async function declaredColumns(node: HttpNode, topic: string): Promise<readonly Column[] | undefined> {
  // Every query has a rejected-records topic, so checking for it avoids reading the job definitions in most lookups.
  if (node.metadata.image.topicByName(rejectedTopicOf(topic)) === undefined) return undefined
  return (await storedQuery(node, topic))?.config.output.columns
}
