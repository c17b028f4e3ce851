import { connectorTopicOf, JOB_RESOURCE_PREFIX } from '@gregor/metadata'
import type { JobDefinition, StoredJob } from '../job.ts'

type Identity = Pick<JobDefinition, 'name' | 'id' | 'connector'>

/** A name must leave room for the prefix and the id in the name of the state topic. */
export const jobNameProblem = (name: string): string | undefined =>
  /^[\w.-]{1,200}$/.test(name) ? undefined : 'A job name must consist of 1 to 200 letters, digits, ".", "_" and "-".'

export const stateTopicOf = ({ name, id, connector }: Identity): string =>
  connector === undefined ? `${JOB_RESOURCE_PREFIX}${name}.${id}` : connectorTopicOf(name)

export const groupIdOf = (job: Identity): string =>
  job.connector === undefined ? stateTopicOf(job) : `connect-${job.name}`

/** These do not contain the job's id, so that a job also fences an earlier job with the same name. */
export const transactionalIdsOf = ({ name, taskCount }: Pick<JobDefinition, 'name' | 'taskCount'>): string[] =>
  Array.from({ length: taskCount }, (_, task) => `${JOB_RESOURCE_PREFIX}${name}.${task}`)

/** Returns the broker that must run the job, or -1. `leaders` are those of the partitions of the jobs topic. */
export const brokerOf = ({ broker, partition }: StoredJob, leaders: readonly number[]): number =>
  broker ?? leaders[partition] ?? -1
