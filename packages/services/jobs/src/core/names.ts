import { connectorTopicOf, JOB_RESOURCE_PREFIX, SINK_GROUP_PREFIX } from '@gregor/metadata'
import type { JobDefinition, StoredJob } from '../job.ts'

type Identity = Pick<JobDefinition, 'name' | 'id' | 'connector'>

/**
 * The length is limited so that the state topic's name, which adds a prefix and the id, is still a valid topic name.
 */
export const jobNameProblem = (name: string): string | undefined =>
  /^[\w.-]{1,200}$/.test(name) ? undefined : 'A job name must consist of 1 to 200 letters, digits, ".", "_" and "-".'

export const stateTopicOf = ({ name, id, connector }: Identity): string =>
  connector === undefined ? `${JOB_RESOURCE_PREFIX}${name}.${id}` : connectorTopicOf(name)

export const groupIdOf = (job: Identity): string =>
  job.connector === undefined ? stateTopicOf(job) : SINK_GROUP_PREFIX + job.name

/** The transactional ids do not contain the job's id, so that a job also fences an earlier job with the same name. */
export const transactionalIdsOf = ({ name, taskCount }: Pick<JobDefinition, 'name' | 'taskCount'>): string[] =>
  Array.from({ length: taskCount }, (_, task) => `${JOB_RESOURCE_PREFIX}${name}.${task}`)

/** Returns the broker that must run the job, or -1. `leaders` has the leader of each partition of the jobs topic. */
export const brokerOf = ({ broker, partition }: StoredJob, leaders: readonly number[]): number =>
  broker ?? leaders[partition] ?? -1
