import type { JobStatus } from '@gregor/admin/jobs'
import type { TaskReport } from '../task.ts'

/** The part of a job's status that only its broker knows. */
export type LocalStatus = Pick<
  JobStatus,
  'state' | 'restarts' | 'error' | 'lag' | 'memoryBytes' | 'details' | 'tasks' | 'tables' | 'tableCount'
>

const FIRST_PAUSE_MS = 500
const PAUSE_MS_MAX = 60_000

/**
 * The restart backoff doubles with each failure. It is reset once a process has run for at least the maximum backoff.
 */
export const nextPauseMs = (previousMs: number, ranMs: number): number =>
  previousMs === 0 || ranMs >= PAUSE_MS_MAX ? FIRST_PAUSE_MS : Math.min(2 * previousMs, PAUSE_MS_MAX)

/** The numbers of the tasks are added up, except for durations in seconds, of which the longest counts. */
export function combineDetails(all: readonly TaskReport['details'][]): TaskReport['details'] {
  const details: Record<string, string | number | null> = {}
  for (const [key, value] of all.flatMap((own) => Object.entries(own))) {
    const before = details[key]
    if (typeof before !== 'number' || typeof value !== 'number') details[key] = before ?? value
    else details[key] = /seconds/i.test(key) ? Math.max(before, value) : before + value
  }
  return details
}

/** A job is `running` only if all of its tasks are. */
export function combineReports(
  reports: readonly TaskReport[],
  taskCount: number
): Pick<JobStatus, 'state' | 'details'> {
  const details = combineDetails(reports.map((report) => report.details))
  if (reports.length < taskCount) return { state: 'starting', details }
  return { state: reports.find(({ phase }) => phase !== 'running')?.phase ?? 'running', details }
}
