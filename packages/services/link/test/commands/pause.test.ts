import { describe, expect, test } from '@jest/globals'
import { CommandWorld } from '../support/command-world.ts'

const unconfirmed = expect.objectContaining({
  code: 'pause-unconfirmed',
  message: expect.stringMatching(/: orders-0$/)
})

describe.each([
  ['the whole link', []],
  ['one topic', ['orders']]
])('pausing %s', (_, topics) => {
  test('returns only after a slow leader has stopped copying', async () => {
    const world = new CommandWorld()
    const appliedMs = world.time.monotonicMs() + 2000
    const isCopying = (): boolean => world.time.monotonicMs() < appliedMs
    world.report = (report) => (report.topic === 'orders' && isCopying() ? { ...report, state: 'copying' } : report)
    const result = await world.run({ kind: 'pause', topics })
    expect(isCopying()).toBe(false)
    expect(result).toMatchObject({ warnings: expect.not.arrayContaining([unconfirmed]) })
  })

  test('succeeds with a warning that names the partition if its leader does not respond', async () => {
    const world = new CommandWorld()
    world.report = (report) => (report.topic === 'orders' ? undefined : report)
    expect(await world.run({ kind: 'pause', topics })).toMatchObject({
      warnings: expect.arrayContaining([unconfirmed])
    })
  })
})
