import type { JobStatus } from '@gregor/admin/jobs'
import type { TaskReport } from '../task.ts'

/** The part of a job's status that only its broker knows. */
export type LocalStatus = Pick<JobStatus, 'state' | 'restarts' | 'error' | 'lag' | 'memoryBytes' | 'details' | 'tasks'>

const FIRST_PAUSE_MS = 500
const PAUSE_MS_MAX = 60_000

/**
 * The restart backoff doubles with each failure. It is reset once a process has run for at least the maximum backoff.
 */
export const nextPauseMs = (previousMs: number, ranMs: number): number =>
  previousMs === 0 || ranMs >= PAUSE_MS_MAX ? FIRST_PAUSE_MS : Math.min(2 * previousMs, PAUSE_MS_MAX)

/** A job is `running` only if all of its tasks are. The numbers that the tasks report are added up. */
export function combineReports(
  reports: readonly TaskReport[],
  taskCount: number
): Pick<JobStatus, 'state' | 'details'> {
  const details: Record<string, string | number | null> = {}
  for (const [key, value] of reports.flatMap((report) => Object.entries(report.details))) {
    const before = details[key]
    details[key] = typeof before === 'number' && typeof value === 'number' ? before + value : (before ?? value)
  }
  if (reports.length < taskCount) return { state: 'starting', details }
  return { state: reports.find(({ phase }) => phase !== 'running')?.phase ?? 'running', details }
}
