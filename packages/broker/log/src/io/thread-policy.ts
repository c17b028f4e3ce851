import fs from 'node:fs'
import { withLibc } from './libc.ts'

const SCHED_OTHER = 0
const SCHED_BATCH = 3
/** A `struct sched_param`. Both policies require a priority of 0. */
const NO_PRIORITY = new Int32Array(1)

let poolThreads: readonly number[] | undefined

/**
 * Keeps the threads of libuv's pool from preempting other threads when they wake up, without reducing their share of the
 * CPU (`sched(7)`). Returns a function that undoes the change. Does nothing without `node:ffi`, or if an operator has
 * chosen another scheduling policy.
 */
export function useBatchPolicy(): () => void {
  const changed = withLibc(() => changePolicy((poolThreads ??= findPoolThreads()), SCHED_OTHER, SCHED_BATCH))
  return () => void changePolicy(changed ?? [], SCHED_BATCH, SCHED_OTHER)
}

/** Returns the threads whose policy was changed. */
function changePolicy(threads: readonly number[], from: number, to: number): number[] {
  return threads.filter((id) =>
    withLibc(
      ({ functions }) =>
        functions.sched_getscheduler(id) === from && functions.sched_setscheduler(id, to, NO_PRIORITY) === 0
    )
  )
}

/** libuv starts all threads of its pool on first use, and keeps them until the process exits. */
function findPoolThreads(): number[] {
  try {
    // If /proc belongs to another PID namespace, its ids would refer to other processes.
    if (fs.readlinkSync('/proc/self') !== String(process.pid)) return []
    return fs.readdirSync('/proc/self/task').filter(isPoolThread).map(Number)
  } catch {
    return []
  }
}

function isPoolThread(id: string): boolean {
  try {
    return fs.readFileSync(`/proc/self/task/${id}/comm`, 'latin1') === 'libuv-worker\n'
  } catch {
    // Another kind of thread has just exited.
    return false
  }
}
