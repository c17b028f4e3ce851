import { finalizedLevel, gregorVersion } from './features.ts'
import type { MetadataImage } from './types.ts'

/** Partition 0 holds the definitions of all jobs. The leader of each partition runs the jobs that are assigned to it. */
export const jobsTopic = '__jobs'

/** The prefix for the names of a job's state topic, group and transactional ids. */
export const JOB_RESOURCE_PREFIX = '__job.'

/** The minimum `gregor.version` level at which brokers run jobs and protect their resources. */
export const JOBS_LEVEL = 5

/** The minimum `gregor.version` level at which brokers run connectors and hide their secrets. */
export const CONNECTORS_LEVEL = 6

const CONNECTOR_SUFFIX = '.connector'

/**
 * A connector's state topic has no job id in its name, because the offsets of a source connector are kept after the
 * connector is deleted.
 */
export const connectorTopicOf = (name: string): string => JOB_RESOURCE_PREFIX + name + CONNECTOR_SUFFIX

export const isConnectorTopic = (name: string): boolean =>
  name.startsWith(JOB_RESOURCE_PREFIX) && name.endsWith(CONNECTOR_SUFFIX)

export const isJobResource = (name: string): boolean => name === jobsTopic || name.startsWith(JOB_RESOURCE_PREFIX)

/** Returns the name of the job to which a state topic or a group belongs. Their names end with the job's id. */
export const jobNameOf = (resource: string): string | undefined => /^__job\.(.+)\.[\da-f]{12}$/.exec(resource)?.[1]

/** Below `JOBS_LEVEL`, any client could have written to a topic named `__jobs`, so its records are not trusted. */
export const hasJobs = (image: MetadataImage): boolean =>
  image.topicByName(jobsTopic) !== undefined && finalizedLevel(image, gregorVersion) >= JOBS_LEVEL
