import { describe, expect, test } from '@jest/globals'
import { CommandWorld, refusedWith } from '../support/command-world.ts'

/** Injects a fault after the given number of changes. */
function failingAt(step: number, fate: 'lose the response' | 'kill the manager'): CommandWorld {
  const world = new CommandWorld()
  let changes = 0
  world.afterChange = () => (++changes === step ? fate : 'respond')
  return world
}

describe.each(['kill the manager', 'lose the response'] as const)('after the fault "%s"', (fate) => {
  test.each([1, 2, 3])(
    'a promotion that was interrupted at step %i is rolled back, and its fence is removed',
    async (step) => {
      const world = failingAt(step, fate)
      await world.run({ kind: 'promote', fence: true })
      await world.pass(2000)
      expect([world.states, [...world.fences], world.link.fencedTopics ?? []]).toEqual([['copying', 'copying'], [], []])
      expect(await world.run({ kind: 'promote', fence: true })).toMatchObject({ topics: ['orders', 'payments'] })
    }
  )

  test('a promotion that was committed keeps its fence', async () => {
    const world = failingAt(4, fate)
    await world.run({ kind: 'promote', fence: true })
    await world.pass(2000)
    expect([world.states, world.fences.size, world.link.state]).toEqual([['promoted', 'promoted'], 2, 'ended'])
  })

  test.each([1, 2])('a failover that was interrupted at step %i still completes', async (step) => {
    const world = failingAt(step, fate)
    await world.run({ kind: 'failover', confirmed: true })
    await world.pass(2000)
    const mirror = { state: 'failed-over', lostSeconds: 0.25 }
    expect(await world.run({ kind: 'status' })).toMatchObject({
      links: [{ state: 'ended', mirrors: [mirror, mirror] }]
    })
  })
})

test('refuses a second command while one is running', async () => {
  const world = new CommandWorld()
  const promotion = world.run({ kind: 'promote' })
  expect(await world.run({ kind: 'pause' })).toMatchObject(refusedWith('busy'))
  expect(await promotion).toMatchObject({ topics: ['orders', 'payments'] })
})

test.each(['pause', 'resume', 'promote', 'failover', 'acknowledge'] as const)(
  'a dry run of %s changes nothing',
  async (kind) => {
    const world = new CommandWorld()
    const before = world.controller.image.appliedIndex
    expect(await world.run({ kind, dryRun: true, fence: true })).toMatchObject({ dryRun: true })
    expect([world.controller.image.appliedIndex, world.fences.size]).toEqual([before, 0])
  }
)

test('the error for an unknown link explains that links are stored on the destination cluster', async () => {
  expect(await new CommandWorld().run({ kind: 'promote', name: 'other' })).toMatchObject({
    problems: [{ code: 'no-such-link', nextStep: expect.stringMatching(/links are: dr\..*receives the copy/) }]
  })
})
