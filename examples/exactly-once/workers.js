import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'

/** Keeps `count` processes running for each step, and replaces any process that exits. */
export function startWorkers(file, steps, count) {
  const running = new Set()
  let stopping = false
  for (const step of steps) for (let index = 0; index < count; index++) start(step)

  function start(step) {
    const child = spawn(process.execPath, [fileURLToPath(new URL(file, import.meta.url)), step], { stdio: 'inherit' })
    const worker = { step, child }
    running.add(worker)
    child.once('exit', () => {
      running.delete(worker)
      if (!stopping) start(step)
    })
  }

  return {
    /** Uses SIGKILL, so that the worker can neither finish nor clean up. */
    kill(step) {
      const victim = [...running].find((worker) => worker.step === step)
      victim?.child.kill('SIGKILL')
      return victim?.child.pid
    },
    async stop() {
      stopping = true
      await Promise.all(
        [...running].map(({ child }) => {
          child.kill()
          return once(child, 'exit')
        })
      )
    }
  }
}
