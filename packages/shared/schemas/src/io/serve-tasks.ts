import { Worker } from 'node:worker_threads'

export type Reply = { readonly answer: unknown } | { readonly error: unknown }

/**
 * A separate thread checks whether the broker has exited, because a task may block the main thread forever. Both checks
 * are needed: a zombie still accepts signals, and on Windows the parent's pid never changes.
 */
const WATCHDOG = `
  const broker = require('node:worker_threads').workerData
  const acceptsSignals = () => { try { return process.kill(broker, 0) } catch { return false } }
  setInterval(() => {
    if (process.ppid !== broker || !acceptsSignals()) process.kill(process.pid, 'SIGKILL')
  }, 500)`

/** The child-process side of `BoundedWorker`. An unexpected error fails only the current task. */
export function serveTasks(work: (task: never) => unknown): void {
  const reply = (message: Reply) => process.send!(message)
  new Worker(WATCHDOG, { eval: true, workerData: process.ppid }).unref()
  process.on('message', (task) => {
    Promise.resolve(task as never)
      .then(work)
      .then(
        (answer) => reply({ answer }),
        (error: unknown) => reply({ error })
      )
  })
  reply({ answer: 'ready' })
}
