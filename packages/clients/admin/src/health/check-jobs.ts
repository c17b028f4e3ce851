import { count } from '@gregor/base/format'
import type { JobStatus } from '../jobs/status.ts'
import { stoppedTables, stopReasons } from '../jobs/tables.ts'
import { type CheckResult, notChecked, type Observation, whyUnanswered } from './check.ts'
import { queryObservations, upstreamObservations } from './check-queries.ts'
import { conditions } from './conditions.ts'
import type { Facts } from './facts.ts'

/** A job that is far behind is reported through its group, as `group-behind`. */
export function checkJobs({ jobs, vitals }: Facts): CheckResult | undefined {
  if (jobs?.failure !== undefined) return notChecked(jobs.failure)
  if (jobs === undefined || jobs.value.length === 0) return undefined
  const unknown = jobs.value.some(({ state }) => state === 'unknown') ? whyUnanswered({ vitals }) : undefined
  const troubled = jobs.value.filter(({ state }) => state === 'failed' || (state === 'unknown' && !unknown))
  const observations = [...troubled.map(observationOf), ...upstreamObservations(jobs.value)]
  for (const observe of [queryObservations, tableObservations, slotObservations, skipObservations])
    observations.push(...jobs.value.flatMap(observe))
  const running = jobs.value.filter(({ state }) => state === 'running').length
  return { summary: `${running} of ${count(jobs.value.length, 'job')} running`, observations, unknown }
}

function observationOf({ name, kind, state, restarts, error }: JobStatus): Observation {
  const noun = kind === 'connector' ? kind : 'job'
  return {
    condition: state === 'failed' ? 'job-fails' : 'job-unreachable',
    key: name,
    title:
      state === 'failed'
        ? `${noun} ${name} ${restarts === 0 ? 'is failing' : `has failed ${count(restarts, 'time')}`}`
        : `the state of ${noun} ${name} is unknown`,
    ...(error !== null && { detail: error.replace(/\.$/, '') }),
    todo: `run \`gregor ${noun}s describe ${name}\` and fix the cause; the ${noun} is restarted automatically`,
    subjects: [noun === 'connector' ? { type: 'connector', connector: name } : { type: 'jobs' }]
  }
}

const REASONS_SHOWN = 3

function tableObservations(job: JobStatus): Observation[] {
  const { name } = job
  const stopped = stoppedTables(job)
  // The error of a failed connector already has the reasons.
  if (stopped.length === 0 || job.state === 'failed') return []
  return [
    {
      condition: 'table-stopped',
      key: name,
      title: `connector ${name} has stopped ${count(stopped.length, 'table')}`,
      detail: stopReasons(stopped.slice(0, REASONS_SHOWN)).replaceAll('\n', ' ').replace(/\.$/, ''),
      todo: `run \`gregor connectors describe ${name}\` and fix the cause; a stopped table is retried automatically`,
      subjects: [{ type: 'connector', connector: name }]
    }
  ]
}

const omissions = Object.entries({
  skippedTables: 'tables that are not read',
  unwritableTables: 'tables whose updates fail while the publication is for all tables',
  unreadableFiles: 'files that cannot be read',
  skippedRecords: 'records skipped since the task started',
  deadLetters: 'dead letters since the task started'
})

function skipObservations({ name, kind, details }: JobStatus): Observation[] {
  const found = omissions.flatMap(([key, what]) => (details[key] ? `${what}: ${details[key]}` : []))
  if (kind !== 'connector' || found.length === 0) return []
  return [
    {
      condition: 'connector-skips',
      key: name,
      title: `connector ${name} is skipping some of its input`,
      detail: found.join('; '),
      todo: `run \`gregor connectors describe ${name}\` and fix the cause`,
      subjects: [{ type: 'connector', connector: name }]
    }
  ]
}

/**
 * Returns advice on resetting the offsets of a connector's group. The connector's target system may store offsets too.
 */
export function connectorOffsetAdvice({ jobs }: Pick<Facts, 'jobs'>, group: string): string | undefined {
  const name = jobs?.value?.find((job) => job.kind === 'connector' && group === `connect-${job.name}`)?.name
  return (
    name &&
    `run \`gregor connectors stop ${name}\`, and choose new offsets with \`gregor connectors offsets set ${name}\``
  )
}

function slotObservations({ name, details }: JobStatus): Observation[] {
  const gibibytes = Number(details['slotRetainedBytes'] ?? 0) / 2 ** 30
  if (gibibytes <= conditions['slot-grows'].threshold) return []
  return [
    {
      condition: 'slot-grows',
      key: name,
      title: `the replication slot of connector ${name} retains ${gibibytes.toFixed(1)} GiB in PostgreSQL`,
      todo: `run \`gregor connectors describe ${name}\`, and look for long transactions in the database`,
      subjects: [{ type: 'connector', connector: name }]
    }
  ]
}
