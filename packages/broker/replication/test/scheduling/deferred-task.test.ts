import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { beforeEach, describe, expect, test } from '@jest/globals'
import type { Scheduler } from '@gregor/base'
import { DeferredTask } from '../../src/scheduling/deferred-task.ts'

const scheduler: Scheduler = {
  after: () => {
    throw new Error('a deferred task needs no timer')
  },
  defer: (task) => void setImmediate(task)
}

let runs: string[]
let task: DeferredTask

beforeEach(() => {
  runs = []
  task = new DeferredTask(scheduler, () => runs.push('run'))
})

describe('a deferred task', () => {
  test('runs once at the end of the event-loop iteration, even if it is scheduled repeatedly', async () => {
    task.ask()
    await Promise.resolve()
    task.ask()
    expect(runs).toEqual([])
    await yieldToEventLoop()
    expect(runs).toEqual(['run'])
  })

  test('if it is scheduled with scheduleNow, it runs once, in a microtask that follows the current callback', async () => {
    task.scheduleNow()
    task.scheduleNow()
    expect(runs).toEqual([])
    await Promise.resolve()
    expect(runs).toEqual(['run'])
    await yieldToEventLoop()
    expect(runs).toEqual(['run'])
  })

  test('runs only once if it is scheduled with both ask and scheduleNow', async () => {
    task.ask()
    task.scheduleNow()
    await Promise.resolve()
    expect(runs).toEqual(['run'])
    await yieldToEventLoop()
    expect(runs).toEqual(['run'])
  })

  test('runs again if it is scheduled during or after a run', async () => {
    let again = true
    const repeated = new DeferredTask(scheduler, () => {
      runs.push('run')
      if (again) repeated.ask()
      again = false
    })
    repeated.scheduleNow()
    await yieldToEventLoop()
    await yieldToEventLoop()
    expect(runs).toEqual(['run', 'run'])
  })
})
