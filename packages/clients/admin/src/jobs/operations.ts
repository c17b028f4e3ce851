import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'
import { jobStatus } from './status.ts'

/** The broker checks the permissions itself, because they depend on the job's owner. */
const common = { runsOn: 'any broker', permission: {}, timeoutMs: 20_000 } as const
const ofOneJob = { ...common, input: s.object({ job: s.name('The name of the job.') }) }
/** The timeout is longer than the time that a broker waits for the jobs topic and then for the job's process to exit. */
const change = { ...ofOneJob, timeoutMs: 60_000 }
const whoMay = 'The caller must own the job or have Alter on the cluster.'

export const listJobs = nodeOperation({
  ...common,
  name: 'jobs list',
  summary: "Lists the caller's jobs, such as continuous queries. A caller with Describe on the cluster sees all jobs.",
  route: 'GET /jobs',
  input: s.object({}),
  result: s.object({ jobs: s.array(jobStatus) })
})

export const describeJob = nodeOperation({
  ...ofOneJob,
  name: 'jobs describe',
  summary: "Returns a job's state, last error, lag and definition.",
  route: 'GET /jobs/{job}',
  result: jobStatus
})

export const pauseJob = nodeOperation({
  ...change,
  name: 'jobs pause',
  summary: `Stops a job, and returns when it can no longer write. ${whoMay}`,
  route: 'POST /jobs/{job}/pause',
  result: jobStatus
})

export const resumeJob = nodeOperation({
  ...change,
  name: 'jobs resume',
  summary: `Starts a paused job at the position where it stopped. ${whoMay}`,
  route: 'POST /jobs/{job}/resume',
  result: jobStatus
})

export const restartJob = nodeOperation({
  ...change,
  name: 'jobs restart',
  summary: `Starts a job in a new process now, at the position where it stopped. ${whoMay}`,
  route: 'POST /jobs/{job}/restart',
  result: jobStatus
})

export const deleteJob = nodeOperation({
  ...change,
  name: 'jobs delete',
  summary: `Deletes a job with its state and offsets, but keeps the topics that it has written. ${whoMay}`,
  route: 'DELETE /jobs/{job}',
  result: s.object({ deleted: s.string('The name of the job.') })
})

export const jobReader = s.object({
  topic: s.string(),
  job: s.string(),
  kind: s.string('`sql` for a continuous query, or `connector`.')
})

export const listReaders = nodeOperation({
  ...common,
  name: 'readers of topics',
  summary: 'Returns the jobs that read the topics, among those that the caller may see.',
  route: 'POST /private/topic-readers',
  isNew: true,
  isReadOnly: true,
  timeoutMs: 5000,
  input: s.object({ topics: s.array(s.string()) }),
  result: s.object({ readers: s.array(jobReader) })
})
