import { expect, test } from '@jest/globals'
import { Coalesced } from '../src/concurrency.ts'

test.each([0, 1, 2, 3, 4, 5, 6, 7])(
  'runs of a coalesced task do not overlap if a call arrives %i microtasks after a run has ended',
  async (microtasks) => {
    const events: string[] = []
    let onEnd = (): void => {}
    const ended = new Promise<void>((resolve) => (onEnd = resolve))
    const task = new Coalesced(async () => {
      events.push('start')
      await new Promise(setImmediate)
      events.push('end')
      onEnd()
    })
    const calls = [task.run(), task.run()]
    await ended
    for (let count = 0; count < microtasks; count++) await Promise.resolve()
    await Promise.all([...calls, task.run()])
    expect(events.join(' ')).toMatch(/^start end start end(?: start end)?$/)
  }
)
