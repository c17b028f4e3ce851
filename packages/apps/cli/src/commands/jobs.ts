import type { Session } from '@gregor/admin'
import { queryNotes } from '@gregor/admin/health/check-queries'
import { deleteJob, describeJob, type JobStatus, listJobs, pauseJob, restartJob, resumeJob } from '@gregor/admin/jobs'
import { sizeText } from '@gregor/base'
import { printable } from '@gregor/base/format'
import { resultText } from '../format/result-text.ts'
import { bullets, table } from '../format/table.ts'
import type { Report } from '../report.ts'

const change =
  (operation: typeof pauseJob) =>
  async (session: Session, job: string): Promise<Report> => {
    const json = await operation.run(session, { job })
    const needsReason = json.state === 'failed' || json.state === 'unknown'
    return { json, text: printable(`job ${job}: ${json.state}${needsReason ? `. ${json.error}` : ''}`) }
  }

export const jobCommands = {
  list: async (session: Session): Promise<Report> => {
    const json = await listJobs.run(session, {})
    return { json, text: listText(json.jobs) }
  },
  describe: async (session: Session, job: string): Promise<Report> => {
    const json = await describeJob.run(session, { job })
    return { json, text: [describeText(json), ...bullets(notesOf(json)), ...connectorHint([json])].join('\n') }
  },
  pause: change(pauseJob),
  resume: change(resumeJob),
  restart: change(restartJob),
  delete: async (session: Session, job: string): Promise<Report> => {
    const json = await deleteJob.run(session, { job })
    return { json, text: `deleted job ${job}; its output topics are kept` }
  }
}

function listText(jobs: readonly JobStatus[]): string {
  if (jobs.length === 0) return 'no jobs were found'
  const rows = jobs.map((job) => [job.name, job.kind, job.state, job.broker, job.lag, job.restarts, job.owner])
  const errors = jobs
    .filter(({ state }) => state === 'failed' || state === 'unknown')
    .map(({ name, error }) => printable(`${name}: ${error}`))
  const pauses = jobs.flatMap(({ details: { paused } }) => (paused ? printable(String(paused)) : []))
  const heads = ['job', 'kind', 'state', 'broker', 'lag', 'restarts', 'owner']
  return [
    table(heads, rows),
    ...bullets([...errors, ...pauses, ...jobs.flatMap(notesOf)]),
    ...connectorHint(jobs)
  ].join('\n')
}

const notesOf = (job: JobStatus): string[] => queryNotes(job).map((note) => printable(note))

const connectorHint = (jobs: readonly JobStatus[]): string[] =>
  jobs.some(({ kind }) => kind === 'connector')
    ? ["Use `gregor connectors` to see and change a connector's config and offsets."]
    : []

/** The nested parts of the definition are long, so only `--json` shows them. */
function describeText({
  error,
  memoryBytes,
  details,
  tasks,
  groupId,
  stateTopic,
  config,
  ...status
}: JobStatus): string {
  const plain = Object.entries(config).filter(([key, value]) => typeof value !== 'object' && key !== 'version')
  return resultText({
    ...status,
    'last error': error,
    memory: memoryBytes === null ? null : sizeText(memoryBytes),
    group: groupId,
    'state topic': stateTopic,
    'started tasks': tasks.length,
    details,
    config: Object.fromEntries(plain)
  })
}
