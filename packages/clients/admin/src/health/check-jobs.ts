import { count } from '@gregor/base/format'
import { type CheckResult, notChecked, type Observation } from './check.ts'
import type { Facts } from './facts.ts'

/** A job that is far behind is reported through its group, as `group-behind`. */
export function checkJobs({ jobs }: Facts): CheckResult | undefined {
  if (jobs?.failure !== undefined) return notChecked(jobs.failure)
  if (jobs === undefined || jobs.value.length === 0) return undefined
  const observations = jobs.value
    .filter(({ state }) => state === 'failed' || state === 'unknown')
    .map(({ name, state, restarts, error }): Observation => ({
      condition: state === 'failed' ? 'job-fails' : 'job-unreachable',
      key: name,
      title:
        state === 'failed'
          ? `job ${name} has failed ${count(restarts, 'time')}`
          : `the state of job ${name} is unknown`,
      ...(error !== null && { detail: error.replace(/\.$/, '') }),
      todo: `run \`gregor jobs describe ${name}\` and remove the cause; the job is started again automatically`,
      subjects: [{ type: 'jobs' }]
    }))
  const running = jobs.value.filter(({ state }) => state === 'running').length
  return { summary: `${running} of ${count(jobs.value.length, 'job')} running`, observations }
}
