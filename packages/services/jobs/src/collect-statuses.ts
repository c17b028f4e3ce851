import type { JobStatus } from '@gregor/admin/jobs'
import { asError, groupBy } from '@gregor/base'
import type { HttpNode } from '@gregor/http'
import { linkOfJob } from '@gregor/metadata'
import { callBroker, localStatuses } from './calls.ts'
import { whyPaused } from './core/holds.ts'
import { brokerOf, groupIdOf, stateTopicOf } from './core/names.ts'
import type { LocalStatus } from './core/task-state.ts'
import type { StoredJob } from './job.ts'
import { storeOf } from './store/job-store.ts'

/**
 * Requests each job's status from the broker that runs it. The state is `unknown` if that broker reports no status for
 * the job.
 */
export async function collectStatuses(node: HttpNode, jobs: readonly StoredJob[]): Promise<JobStatus[]> {
  const { leaders } = storeOf(node)
  const ofBrokers = Array.from(
    groupBy(jobs, (job) => brokerOf(job, leaders)),
    async ([broker, own]) => {
      let problem = `broker ${broker} has not taken over the job yet`
      const names = own.map(({ name }) => name)
      const local = await callBroker(node, localStatuses, { broker, names }).catch((error: unknown) => {
        problem = asError(error).message.replace(/\.$/, '')
        return []
      })
      return own.map((job, index) => statusOf(node, job, broker, local[index] ?? unknown(problem)))
    }
  )
  return (await Promise.all(ofBrokers)).flat().sort((a, b) => (a.name < b.name ? -1 : 1))
}

const unknown = (problem: string): LocalStatus => ({
  state: 'unknown',
  restarts: 0,
  error: `The state cannot be checked: ${problem}.`,
  lag: null,
  memoryBytes: null,
  details: {},
  tasks: []
})

function statusOf(node: HttpNode, job: StoredJob, broker: number, { state, ...local }: LocalStatus): JobStatus {
  const { name, kind, owner } = job
  const resources = { groupId: groupIdOf(job), stateTopic: stateTopicOf(job) }
  const config = job.connector ?? (job.config as JobStatus['config'])
  const paused = whyPaused(node.metadata.image, job)
  const copiedBy = linkOfJob(node.metadata.image, name)
  const details = { ...(paused && { paused }), ...(copiedBy && { copiedBy }), ...local.details }
  return { name, kind, owner, state, broker: broker < 0 ? null : broker, ...local, details, ...resources, config }
}
