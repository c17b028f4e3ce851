import { Worker } from 'node:worker_threads'

export type Reply = { readonly answer: unknown } | { readonly error: unknown }

/** A task that never ends would keep this process from noticing that the broker is gone, so a thread looks for it. */
const WATCHDOG = `
  setInterval(() => {
    try { process.kill(require('node:worker_threads').workerData, 0) } catch { process.kill(process.pid, 'SIGKILL') }
  }, 500)`

/** The other side of `BoundedWorker`. An unexpected error fails only its task. */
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
