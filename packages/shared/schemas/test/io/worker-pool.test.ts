import { afterEach, describe, expect, test } from '@jest/globals'
import { type PoolLimits, WorkerPool } from '../../src/io/worker-pool.ts'
import { faultOf, valueOf } from '../support.ts'

const generous = { slowMs: 50_000, deadlineMs: 50_000, waitMs: 50_000, idleMs: 50_000, heapMb: 24 }
let pool: WorkerPool<string>

function start(limits: Partial<PoolLimits> = {}): void {
  pool = new WorkerPool(new URL('unruly-worker.mjs', import.meta.url), { ...generous, ...limits })
}

afterEach(() => pool.close())

describe('a worker pool', () => {
  test('runs quick tasks in one process, and lets the lanes take turns', async () => {
    start()
    const order: string[] = []
    const ids = await Promise.all(Array.from('aaabc', (lane) => pool.ask(lane, 'id').finally(() => order.push(lane))))
    expect([order.join(''), new Set(ids.map(valueOf)).size]).toEqual(['abcaa', 1])
  })

  test('runs a quick task even if there are more slow lanes than workers, without dropping the interrupted tasks', async () => {
    start({ slowMs: 5 })
    let ended = 0
    const slow = Array.from('aabc', (lane) => pool.ask(lane, 'hang').finally(() => ended++))
    expect([(await pool.ask('other', 'id')).ok, ended]).toEqual([true, 0])
    await pool.close()
    for (const outcome of await Promise.all(slow)) expect(faultOf(outcome).message).toContain('shutting down')
  })
})
