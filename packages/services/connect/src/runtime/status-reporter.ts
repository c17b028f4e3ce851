import type { TaskContext as JobContext } from '@gregor/jobs'
import type { TaskContext } from '../kit/index.ts'

const INTERVAL_MS = 100

/** Returns a task's `report`, which merges the details and sends them to the broker at a limited rate. */
export function statusReporter({ report, pause }: Pick<JobContext, 'report' | 'pause'>): TaskContext['report'] {
  let details = {}
  let isSending = false
  const send = async (): Promise<void> => {
    isSending = true
    for (let sent; sent !== details; await pause(INTERVAL_MS)) report({ phase: 'running', details: (sent = details) })
    isSending = false
  }
  return (more) => {
    details = { ...details, ...more }
    if (!isSending) void send()
  }
}
