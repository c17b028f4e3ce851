import { afterEach, describe, expect, test } from '@jest/globals'
import { until } from '../../../../../test/support/until.ts'
import { hasExited, killToZombie, onLinux, startWithoutReaper } from '../../../../../test/support/clients/zombies.ts'
import { BoundedWorker, type WorkerLimits } from '../../src/io/bounded-worker.ts'
import { faultOf, valueOf } from '../support.ts'

const generous = { deadlineMs: 50_000, waitMs: 50_000, idleMs: 50_000, heapMb: 24 }
let worker: BoundedWorker<string>

function start(limits: Partial<WorkerLimits> = {}): void {
  const entry = new URL('unruly-worker.mjs', import.meta.url)
  worker = new BoundedWorker(entry, { ...generous, ...limits })
}

afterEach(() => worker.close())

describe('a bounded worker', () => {
  test('if a task throws or runs out of memory, that task fails and other tasks are not affected', async () => {
    start()
    const [grown, thrown, next] = [worker.ask('grow'), worker.ask('throw'), worker.ask('id')]
    expect(faultOf(await grown).message).toContain('more than 24 MiB')
    await expect(thrown).rejects.toMatchObject({ message: 'a bug' })
    expect(valueOf(await next)).toBe(valueOf(await worker.ask('id')))
  })

  test('does not start a task that has been queued for too long', async () => {
    start({ deadlineMs: 50, waitMs: 20 })
    const outcomes = await Promise.all([worker.ask('hang'), worker.ask('id')])
    expect(faultOf(outcomes[1]).kind).toBe('busy')
  })

  test('exits when idle', async () => {
    start({ idleMs: 1 })
    const first = valueOf(await worker.ask('id'))
    // Timers with the same delay fire in order.
    await new Promise((resolve) => setTimeout(resolve, 1))
    expect(valueOf(await worker.ask('id'))).not.toBe(first)
  })

  test('fails the running task and all queued tasks when it is closed', async () => {
    start()
    const [first, ...others] = ['id', 'hang', 'id'].map((task) => worker.ask(task))
    await first
    await new Promise(setImmediate)
    await worker.close()
    expect((await Promise.all(others)).map((outcome) => faultOf(outcome).kind)).toEqual(['busy', 'busy'])
  })

  onLinux('exits during an endless task when the broker has been killed, even if the broker is a zombie', async () => {
    const [compiled, entry] = ['../../dist/io/bounded-worker.js', 'unruly-worker.mjs'].map((path) =>
      JSON.stringify(new URL(path, import.meta.url))
    )
    const program = `import(${compiled}).then(async ({ BoundedWorker }) => {
      const worker = new BoundedWorker(new URL(${entry}), ${JSON.stringify(generous)})
      const { value } = await worker.ask('id')
      worker.ask('block')
      setTimeout(() => console.log(process.pid, value), 100)
    })`
    const broker = await startWithoutReaper(['-e', program])
    const [brokerPid, workerPid] = broker.firstLine.split(' ').map(Number)
    try {
      expect(await hasExited(workerPid!)).toBe(false)
      await killToZombie(brokerPid!)
      await until('the worker exits', () => hasExited(workerPid!))
    } finally {
      await broker.stop()
    }
  })

  test('reports a worker error rather than a task error if the worker cannot start', async () => {
    worker = new BoundedWorker(new URL('missing.mjs', import.meta.url), generous)
    await expect(worker.ask('id')).rejects.toThrow('missing.mjs exited with an error')
  })
})
