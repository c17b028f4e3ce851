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

export const connectorNameOf = (topic: string): string | undefined =>
  isConnectorTopic(topic) ? topic.slice(JOB_RESOURCE_PREFIX.length, -CONNECTOR_SUFFIX.length) : undefined

/** A sink connector's group is named as in Kafka Connect. */
export const SINK_GROUP_PREFIX = 'connect-'

/** Returns the name of the connector that would use the group. */
export const sinkNameOf = (group: string): string | undefined =>
  group.startsWith(SINK_GROUP_PREFIX) ? group.slice(SINK_GROUP_PREFIX.length) : undefined

/**
 * A sink commits each offset with this prefix and the topic id as its metadata, so that the offset is never applied to
 * a new topic with the same name.
 */
export const SINK_OFFSET_PREFIX = 'topicId='

export const isJobResource = (name: string): boolean => name === jobsTopic || name.startsWith(JOB_RESOURCE_PREFIX)

/** Returns the name of the job to which a state topic or a group belongs. Their names end with the job's id. */
export const jobNameOf = (resource: string): string | undefined => /^__job\.(.+)\.[\da-f]{12}$/.exec(resource)?.[1]

/** Below `JOBS_LEVEL`, any client could have written to a topic named `__jobs`, so its records are not trusted. */
export const hasJobs = (image: MetadataImage): boolean =>
  image.topicByName(jobsTopic) !== undefined && finalizedLevel(image, gregorVersion) >= JOBS_LEVEL

/** Whether the topic holds connectors' passwords. No client may read it, whatever its permissions. */
export const holdsSecrets = (image: MetadataImage, topic: string | undefined): boolean =>
  topic === jobsTopic && hasJobs(image)

export const secretTopicText = `Only brokers can read the topic ${jobsTopic}, because it holds the passwords of connectors`
