import { Worker } from 'node:worker_threads'

export type Reply = { readonly answer: unknown } | { readonly error: unknown }

/** A separate thread checks whether the broker has exited, because a task may block the main thread forever. */
const WATCHDOG = `
  setInterval(() => {
    try { process.kill(require('node:worker_threads').workerData, 0) } catch { process.kill(process.pid, 'SIGKILL') }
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
