import { REJECTED_PREFIX } from '@gregor/admin/jobs/query-figures'
import type { TaskReport } from '@gregor/jobs'
import type { Checkpoint } from './checkpoint.ts'

/** The part of a task's details that still holds when the task has ended. */
export function lastingDetails(saved: Omit<Checkpoint, 'version' | 'partitions' | 'state'>): TaskReport['details'] {
  const { figures, watermarkMs, rejectedRecords, rejectedByCause = {}, lostRows } = saved
  return {
    ...figures,
    watermark: new Date(watermarkMs ?? NaN).toJSON(),
    rejectedRecords,
    ...(lostRows !== undefined && { failedRows: lostRows }),
    ...Object.fromEntries(Object.entries(rejectedByCause).map(([cause, count]) => [REJECTED_PREFIX + cause, count]))
  }
}
