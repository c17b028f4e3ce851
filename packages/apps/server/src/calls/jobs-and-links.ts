import type { Call } from '@gregor/admin'
import { deleteJob, describeJob, listJobs, listReaders, pauseJob, restartJob, resumeJob } from '@gregor/admin/jobs'
import * as links from '@gregor/admin/links'
import { asError } from '@gregor/base'
import type { CallContext, Caller, HttpNode } from '@gregor/http'
import type { Jobs, StoredJob } from '@gregor/jobs'
import type { CommandKind, LinkCommand } from '@gregor/link'
import { hasJobs, hasLinks } from '@gregor/metadata'
import { nodeCall } from '@gregor/runtime/calls'
import type { Wiring } from '../http/wiring.ts'
import type { Calls } from './table.ts'

/** Health checks list the jobs and links regularly, so the code for them is loaded only if there are any. */
export const calls = (wiring: Wiring): Calls => [
  nodeCall({
    ...listJobs,
    run: async ({ node, caller }) => ({
      jobs: hasJobs(node.metadata.image) ? await (await jobsOf(node)).list(caller) : []
    })
  }),
  nodeCall({
    ...listReaders,
    async run({ node, caller }, { topics }) {
      const readers = []
      for (const job of hasJobs(node.metadata.image) ? await (await jobsOf(node)).definitions(caller) : []) {
        const reads = await inputsOf(job)
        readers.push(...topics.filter(reads).map((topic) => ({ topic, job: job.name, kind: job.kind })))
      }
      return { readers }
    }
  }),
  jobCall(describeJob, async () => {}),
  jobCall(pauseJob, (jobs, caller, job) => jobs.setTarget(caller, job, 'paused')),
  jobCall(resumeJob, (jobs, caller, job) => jobs.setTarget(caller, job, 'running')),
  jobCall(restartJob, (jobs, caller, job) => jobs.restart(caller, job)),
  nodeCall({
    ...deleteJob,
    async run({ node, caller }, { job }) {
      await (await jobsOf(node)).delete(caller, job)
      return { deleted: job }
    }
  }),
  nodeCall({
    ...links.describeLinks,
    async run({ node }, { name }) {
      if (name === undefined && !hasLinks(node.metadata.image)) return { links: [] }
      return unlessRefused(await wiring.running().links.run({ kind: 'status', name }).catch(interrupted))
    }
  }),
  nodeCall({
    ...links.verifyLink,
    async run(_, input) {
      return unlessRefused(
        await wiring
          .running()
          .links.run({ ...input, kind: 'verify' })
          .catch(interrupted)
      )
    }
  }),
  ...Object.entries(linkChanges).map(([kind, operation]) => linkCall(wiring, kind as LinkChange['kind'], operation))
]

const jobsOf = async (node: HttpNode): Promise<Jobs> => (await import('@gregor/jobs')).jobsOf(node)

const inputsOf = async (job: StoredJob): Promise<(topic: string) => boolean> =>
  job.connector ? (await import('@gregor/connect')).inputsOf(job) : (await import('@gregor/sql')).inputsOf(job)

/** The result is the job's status after the change. */
const jobCall = (
  operation: typeof describeJob,
  change: (jobs: Jobs, caller: Caller, job: string) => Promise<unknown>
) =>
  nodeCall({
    ...operation,
    async run({ node, caller }: CallContext, { job }) {
      const jobs = await jobsOf(node)
      await change(jobs, caller, job)
      return jobs.describe(caller, job)
    }
  })

type LinkChange = LinkCommand<Exclude<CommandKind, 'status' | 'verify'>>

const linkChanges: Readonly<Record<LinkChange['kind'], Call<object>>> = {
  create: links.createLink,
  alter: links.alterLink,
  pause: links.pauseLink,
  resume: links.resumeLink,
  promote: links.promoteLink,
  failover: links.failOverLink,
  reverse: links.reverseLink,
  acknowledge: links.acknowledgeIncidents,
  delete: links.deleteLink
}

const linkCall = ({ running }: Wiring, kind: LinkChange['kind'], operation: Call<object>) =>
  nodeCall({
    ...operation,
    async run({ caller }: CallContext, input) {
      const result = await running()
        .links.run({ ...input, kind } as LinkChange)
        .catch(interrupted)
      const { name, ...details } = input as Pick<LinkChange, 'name' | 'dryRun'>
      if (details.dryRun !== true && (!('refusal' in result) || mayHaveEffect(result))) {
        const change = `${kind[0]!.toUpperCase()}${kind.slice(1)}Link`
        caller.changed({ operation: change, resource: `link ${name}`, details: JSON.stringify(details) })
      }
      return unlessRefused(result)
    }
  })

/** An interrupted command may have taken effect, or another broker may finish it. */
const mayHaveEffect = ({ refusal, problems }: links.Refusal): boolean =>
  refusal === 'unavailable' || problems.some(({ code }) => code === 'interrupted')

function unlessRefused<Result extends object>(result: Result | links.Refusal): Result {
  if ('refusal' in result) throw links.refusalError(result)
  return result
}

function interrupted(error: unknown): links.Refusal {
  const nextStep = 'Check `gregor link status` in a few seconds. It is safe to run the command again.'
  return { refusal: 'unavailable', problems: [{ code: 'interrupted', message: asError(error).message, nextStep }] }
}
