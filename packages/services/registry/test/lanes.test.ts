import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { Lanes } from '../src/lanes.ts'

function start() {
  const time = new ManualTime()
  const lanes = new Lanes({ clock: time, scheduler: time }, { slowMs: 5, waitMs: 1000 })
  /** The function that finishes each running task, by name. The first letter of a name is the task's lane. */
  const running = new Map<string, () => void>()
  const run = (name: string): Promise<void> =>
    lanes.run(name[0]!, (signal, onStart) => {
      onStart()
      return new Promise<void>((resolve, reject) => {
        running.set(name, resolve)
        signal.addEventListener('abort', () => reject(new Error('interrupted')))
      }).finally(() => running.delete(name))
    })
  const finish = (name: string): Promise<void> => nextTurn(running.get(name)!())
  return { time, running, run, finish }
}

test('runs one quick task at a time, and lets the lanes take turns', async () => {
  const { running, run, finish } = start()
  for (const name of ['a1', 'a2', 'a3', 'b', 'c']) void run(name)
  for (const name of ['a1', 'b', 'c', 'a2', 'a3']) {
    expect([...running.keys()]).toEqual([name])
    await finish(name)
  }
})

test('runs a quick task even if there are more slow lanes than processes, and restarts the interrupted task', async () => {
  const { time, running, run, finish } = start()
  const all = Promise.all(['a1', 'a2', 'b', 'c', 'quick'].map(run))
  time.advance(15)
  await nextTurn()
  expect([...running.keys()]).toEqual(['a1', 'b', 'quick'])
  for (const name of ['quick', 'b', 'c', 'a1', 'a2']) await finish(name)
  await all
})

test('does not start a task that has been queued for too long', async () => {
  const { time, run, finish } = start()
  void run('a1')
  const late = run('a2').catch((error: unknown) => error)
  time.advance(1001)
  await finish('a1')
  expect(await late).toMatchObject({ reason: 'busy' })
})
