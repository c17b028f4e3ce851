import { callAdminPort, urlWith } from '../admin-port.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { type JobStatus, jobStatus } from './status.ts'

/** The broker routes that these operations call. */
export const jobsPath = '/jobs'

/** Longer than the time that a broker waits for the jobs topic and then for the job's process to exit. */
const CHANGE_TIMEOUT_MS = 60_000
const STATUS_TIMEOUT_MS = 20_000

/** The routes check the permissions, which depend on the job's owner. */
const common = { runsOn: 'any broker', permission: {} } as const
const ofOneJob = { ...common, input: s.object({ job: s.name('The name of the job.') }) }
const whoMay = 'The caller must own the job or have Alter on the cluster.'

export const listJobs = operation({
  ...common,
  name: 'jobs list',
  summary: "Lists the caller's jobs, such as continuous queries. A caller with Describe on the cluster sees all jobs.",
  route: 'GET /jobs',
  input: s.object({}),
  result: s.object({ jobs: s.array(jobStatus) }),
  run: (session) => call<{ jobs: JobStatus[] }>(session, 'GET', {})
})

export const describeJob = operation({
  ...ofOneJob,
  name: 'jobs describe',
  summary: "Returns a job's state, last error, lag and definition.",
  route: 'GET /jobs/{job}',
  result: jobStatus,
  run: (session, { job }) => call<JobStatus>(session, 'GET', { job })
})

export const pauseJob = operation({
  ...ofOneJob,
  name: 'jobs pause',
  summary: `Stops a job, and returns when it can no longer write. ${whoMay}`,
  route: 'POST /jobs/{job}/pause',
  result: jobStatus,
  run: (session, { job }) => call<JobStatus>(session, 'POST', { job, action: 'pause' })
})

export const resumeJob = operation({
  ...ofOneJob,
  name: 'jobs resume',
  summary: `Starts a paused job at the position where it stopped. ${whoMay}`,
  route: 'POST /jobs/{job}/resume',
  result: jobStatus,
  run: (session, { job }) => call<JobStatus>(session, 'POST', { job, action: 'resume' })
})

export const restartJob = operation({
  ...ofOneJob,
  name: 'jobs restart',
  summary: `Starts a job in a new process now, at the position where it stopped. ${whoMay}`,
  route: 'POST /jobs/{job}/restart',
  result: jobStatus,
  run: (session, { job }) => call<JobStatus>(session, 'POST', { job, action: 'restart' })
})

export const deleteJob = operation({
  ...ofOneJob,
  name: 'jobs delete',
  summary: `Deletes a job with its state and offsets, but keeps the topics that it has written. ${whoMay}`,
  route: 'DELETE /jobs/{job}',
  result: s.object({ deleted: s.string('The name of the job.') }),
  run: (session, { job }) => call<{ deleted: string }>(session, 'POST', { job, action: 'delete' })
})

async function call<Body>(
  session: Session,
  method: 'GET' | 'POST',
  query: { readonly job?: string; readonly action?: string }
): Promise<Body> {
  // The port may belong to another cluster that runs on the same host.
  const cluster = (await session.cluster.metadata([])).clusterId ?? ''
  const request =
    method === 'GET'
      ? { timeoutMs: STATUS_TIMEOUT_MS }
      : { timeoutMs: CHANGE_TIMEOUT_MS, headers: { 'content-type': 'application/json' }, body: '{}' }
  const url = urlWith(jobsPath, { ...query, cluster })
  return (await callAdminPort<Body>(session, { runsOn: 'any broker', method, url, ...request })).body
}
