import { type Clock, pause, type Scheduler, within } from '@gregor/base'
import type { RaftDriver } from './raft-driver.ts'

const RETRY_MS = 10

/** Waits until the member has applied every entry that was committed before the call. Returns false on timeout. */
export async function catchUp(
  raft: RaftDriver,
  timeoutMs: number,
  { clock, scheduler }: { readonly clock: Clock; readonly scheduler: Scheduler }
): Promise<boolean> {
  const deadlineMs = clock.monotonicMs() + timeoutMs
  let index: number | undefined
  for (let leftMs = timeoutMs; leftMs > 0; leftMs = deadlineMs - clock.monotonicMs()) {
    index ??= await within(scheduler, leftMs, raft.readIndex())
    if (index !== undefined && raft.appliedIndex >= index) return true
    await pause(scheduler, RETRY_MS)
  }
  return false
}
