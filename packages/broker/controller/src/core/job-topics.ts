import { err, ok, type Result } from '@gregor/base'
import {
  finalizedLevel,
  gregorVersion,
  hasJobs,
  isJobResource,
  JOBS_LEVEL,
  jobsTopic,
  type MetadataRecord
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { raiseFeature } from './feature-levels.ts'
import { type Refusal, reject } from './outcome.ts'
import type { ControllerState } from './state.ts'

/** Returns the records that must be committed with a new topic. A topic of the job runner raises `gregor.version`. */
export function jobsOfTopic(
  state: ControllerState,
  name: string,
  configs: ReadonlyMap<string, string>
): Result<readonly MetadataRecord[], Refusal> {
  if (!isJobResource(name)) return ok([])
  if (configs.get('gregor.protected') !== 'true' || configs.get('cleanup.policy') !== 'compact') {
    return reject(ErrorCode.INVALID_TOPIC_EXCEPTION, `The topic name ${name} is reserved for jobs. Choose another name`)
  }
  const problem = whyJobsLevelIsFixed(state, JOBS_LEVEL)
  if (problem !== undefined) return reject(ErrorCode.UNSUPPORTED_VERSION, problem)
  const raised = raiseFeature(state, gregorVersion, JOBS_LEVEL)
  return 'code' in raised ? err(raised) : ok(raised)
}

/** Returns the reason why `gregor.version` cannot be set to `level` because of the jobs topic, if there is one. */
export function whyJobsLevelIsFixed({ image }: ControllerState, level: number): string | undefined {
  if (level < JOBS_LEVEL) {
    return hasJobs(image)
      ? `That version cannot run jobs. Delete all jobs, and then the topic ${jobsTopic}, which requires gregor.protected=false.`
      : undefined
  }
  return finalizedLevel(image, gregorVersion) < JOBS_LEVEL && image.topicByName(jobsTopic) !== undefined
    ? `The topic ${jobsTopic} was not created by the job runner, which needs that name. Delete the topic first.`
    : undefined
}
