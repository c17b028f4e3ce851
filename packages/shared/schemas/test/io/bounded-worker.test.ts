import { afterEach, describe, expect, test } from '@jest/globals'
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
  test('a task that fills the memory or throws fails alone', async () => {
    start()
    const [grown, thrown, next] = [worker.ask('grow'), worker.ask('throw'), worker.ask('id')]
    expect(faultOf(await grown).message).toContain('more than 24 MiB')
    await expect(thrown).rejects.toMatchObject({ message: 'a bug' })
    expect(valueOf(await next)).toBe(valueOf(await worker.ask('id')))
  })

  test('a task that has waited too long is not begun', async () => {
    start({ deadlineMs: 50, waitMs: 20 })
    const outcomes = await Promise.all([worker.ask('hang'), worker.ask('id')])
    expect(faultOf(outcomes[1]).kind).toBe('busy')
  })

  test('an idle worker ends', async () => {
    start({ idleMs: 1 })
    const first = valueOf(await worker.ask('id'))
    // Timers of the same length fire in order.
    await new Promise((resolve) => setTimeout(resolve, 1))
    expect(valueOf(await worker.ask('id'))).not.toBe(first)
  })

  test('closing answers the current task and those that wait', async () => {
    start()
    const [first, ...others] = ['id', 'hang', 'id'].map((task) => worker.ask(task))
    await first
    await new Promise(setImmediate)
    await worker.close()
    expect((await Promise.all(others)).map((outcome) => faultOf(outcome).kind)).toEqual(['busy', 'busy'])
  })

  test('a worker that cannot start is an error, not a fault of the task', async () => {
    worker = new BoundedWorker(new URL('missing.mjs', import.meta.url), generous)
    await expect(worker.ask('id')).rejects.toThrow('missing.mjs exited with an error')
  })
})
