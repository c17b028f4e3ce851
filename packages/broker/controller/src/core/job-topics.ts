import { err, ok, type Result } from '@gregor/base'
import {
  CONNECTORS_LEVEL,
  copiedJobsOf,
  finalizedLevel,
  gregorVersion,
  hasJobs,
  isConnectorTopic,
  isJobResource,
  JOBS_LEVEL,
  jobsTopic,
  LINKED_JOBS_LEVEL,
  type MetadataRecord
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { raiseFeature } from './feature-levels.ts'
import { type Refusal, reject } from './outcome.ts'
import type { ControllerState } from './state.ts'

/**
 * Returns the records that must be committed with a new topic. Creating one of the job runner's topics raises
 * `gregor.version`.
 */
export function jobsOfTopic(
  state: ControllerState,
  name: string,
  configs: ReadonlyMap<string, string>
): Result<readonly MetadataRecord[], Refusal> {
  if (!isJobResource(name)) return ok([])
  if (configs.get('gregor.protected') !== 'true' || configs.get('cleanup.policy') !== 'compact') {
    return reject(ErrorCode.INVALID_TOPIC_EXCEPTION, `The topic name ${name} is reserved for jobs. Choose another name`)
  }
  const problem = whyJobsTopicIsForeign(state)
  if (problem !== undefined) return reject(ErrorCode.UNSUPPORTED_VERSION, problem)
  const raised = raiseFeature(state, gregorVersion, isConnectorTopic(name) ? CONNECTORS_LEVEL : JOBS_LEVEL)
  return 'code' in raised ? err(raised) : ok(raised)
}

/** Returns the reason why `gregor.version` cannot be set to `level` because of jobs, if there is one. */
export function whyJobsLevelIsFixed(state: ControllerState, level: number): string | undefined {
  const { image } = state
  const copying = image.links.values().find((link) => copiedJobsOf(link).length > 0)
  if (copying !== undefined && level < LINKED_JOBS_LEVEL)
    return `The target version would run the jobs that link ${copying.name} copies. Promote or fail over that link first.`
  const kept =
    level < CONNECTORS_LEVEL ? [...image.topics.values()].find(({ name }) => isConnectorTopic(name)) : undefined
  if (kept !== undefined) {
    return `The target version cannot run connectors. Delete all connectors, and then their remaining topics, such as ${kept.name}. Set gregor.protected=false on those topics before you delete them.`
  }
  if (level >= JOBS_LEVEL) return whyJobsTopicIsForeign(state)
  return hasJobs(image)
    ? `The target version cannot run jobs. Delete all jobs, and then the topic ${jobsTopic}. Set gregor.protected=false on that topic before you delete it.`
    : undefined
}

function whyJobsTopicIsForeign({ image }: ControllerState): string | undefined {
  return finalizedLevel(image, gregorVersion) < JOBS_LEVEL && image.topicByName(jobsTopic) !== undefined
    ? `The topic ${jobsTopic} was not created by the job runner, which needs that name. Delete the topic first.`
    : undefined
}
