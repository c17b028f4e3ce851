import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { SeedResult, SeedTask } from './seed-messages.ts'

/** A seed is considered stuck after this time. Most seeds take a second, but can take far longer on a busy machine. */
const SEED_MS_MAX = 900_000
const worker = fileURLToPath(new URL('./seed-worker.js', import.meta.url))
/**
 * With a young generation of this size, most of a run's objects are collected before they are promoted. Full
 * collections should be rare, because each one also discards the optimized code that refers to earlier runs.
 */
export const workerFlags = [
  '--max-semi-space-size=256',
  '--initial-old-space-size=1024',
  '--heap-growing-percent=1000',
  '--no-memory-reducer',
  '--single-threaded-gc',
  // Buffers otherwise have their own, much lower limit. Not every version of V8 has this flag.
  ...(process.versions.node.startsWith('26.') ? ['--external-memory-accounted-in-global-limit'] : [])
]

interface SeedPoolOptions {
  readonly jobs: number
  readonly next: () => SeedTask | undefined
  readonly onResult: (result: SeedResult) => void
}

export async function runSeeds(options: SeedPoolOptions): Promise<void> {
  await Promise.all(Array.from({ length: options.jobs }, () => runOne(options)))
}

async function runOne({ next, onResult }: SeedPoolOptions): Promise<void> {
  let child = fork(worker, { execArgv: workerFlags })
  for (let task = next(); task !== undefined; task = next()) {
    const result = await runInWorker(child, task)
    onResult(result)
    if (child.exitCode !== null || child.signalCode !== null || child.killed)
      child = fork(worker, { execArgv: workerFlags })
  }
  child.kill('SIGKILL')
}

/** A worker that exits or hangs is also reported as a failure. */
function runInWorker(child: ChildProcess, task: SeedTask): Promise<SeedResult> {
  return new Promise((resolve) => {
    const end = (result: SeedResult): void => {
      clearTimeout(timer)
      child.off('message', end)
      child.off('exit', onExit)
      resolve(result)
    }
    const failed = (invariant: string, message: string): SeedResult => {
      const failure = { invariant, message }
      return { seed: task.seed, failure, traceHash: '', simulatedMs: 0, events: 0, faults: {}, counts: {} }
    }
    const onExit = (code: number | null): void => end(failed('crash', `the worker exited with code ${code}`))
    const timer = setTimeout(() => {
      child.off('exit', onExit)
      child.kill('SIGKILL')
      end(failed('hang', `did not finish within ${SEED_MS_MAX / 1_000} s`))
    }, SEED_MS_MAX)
    child.once('message', end)
    child.once('exit', onExit)
    child.send(task)
  })
}
