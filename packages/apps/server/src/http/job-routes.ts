import { jobsPath } from '@gregor/admin/jobs'
import { HttpError, type HttpRequest, json, type Route } from '@gregor/http'
import type { Jobs } from '@gregor/jobs'
import { hasJobs } from '@gregor/metadata'
import { requireCluster } from './require-cluster.ts'

const jobsOf = async ({ node }: HttpRequest): Promise<Jobs> => (await import('@gregor/jobs')).jobsOf(node)

export const routes: readonly Route[] = [
  {
    method: 'GET',
    path: jobsPath,
    doc: 'Returns the status of all jobs, or of the job given by `?job=NAME`.',
    permission: 'Describe on the cluster, for jobs owned by other users',
    async handle(request) {
      requireCluster(request)
      const name = request.query.get('job')
      if (name !== null) return json(await (await jobsOf(request)).describe(request.caller, name))
      // Health checks call this route regularly, so avoid loading the job code on a broker that has no jobs.
      if (!hasJobs(request.node.metadata.image)) return json({ jobs: [] })
      return json({ jobs: await (await jobsOf(request)).list(request.caller) })
    }
  },
  {
    method: 'POST',
    path: jobsPath,
    doc: 'Pauses, resumes, restarts or deletes the job given by `?job=NAME&action=ACTION`.',
    permission: 'Alter on the cluster, for jobs owned by other users',
    async handle(request) {
      requireCluster(request)
      const { caller, query } = request
      const jobs = await jobsOf(request)
      const name = query.get('job') ?? ''
      const action = query.get('action')
      if (action === 'delete') {
        await jobs.delete(caller, name)
        return json({ deleted: name })
      }
      if (action === 'restart') await jobs.restart(caller, name)
      else if (action === 'pause') await jobs.setTarget(caller, name, 'paused')
      else if (action === 'resume') await jobs.setTarget(caller, name, 'running')
      else throw new HttpError(400, '"action" must be pause, resume, restart or delete.')
      return json(await jobs.describe(caller, name))
    }
  },
  {
    method: 'POST',
    path: `${jobsPath}/peer/{call}`,
    doc: 'Handles internal requests between the job runners of a cluster.',
    permission: 'none',
    access: 'brokers',
    isReadOnly: true,
    handle: async (request) => (await import('@gregor/jobs')).servePeer(request)
  }
]
