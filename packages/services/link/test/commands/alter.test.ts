import { expect, test } from '@jest/globals'
import { CommandWorld, refusedWith } from '../support/command-world.ts'

test('changes and removes only the settings that are given', async () => {
  const world = new CommandWorld({ client: 'east', bytesPerSecond: 5, groups: ['g'] })
  const before = world.link
  const command = { kind: 'alter', bootstrap: ['new:1'], unset: ['bytesPerSecond'] } as const
  const result = { changed: ['bootstrap', 'bytesPerSecond'], topics: [], warnings: [] }
  expect([await world.run({ ...command, dryRun: true }), world.link]).toMatchObject([result, before])
  expect(await world.run(command)).toMatchObject(result)
  expect(world.link).toEqual({ ...before, bootstrap: ['new:1'], bytesPerSecond: undefined })
  expect(await world.run(command)).toMatchObject({ changed: [] })
  expect(await world.run({ kind: 'alter' })).toMatchObject(refusedWith('invalid-settings'))
})

test('refuses the addresses of another cluster', async () => {
  const world = new CommandWorld({ sourceClusterId: 'original' })
  expect(await world.run({ kind: 'alter', bootstrap: ['new:1'] })).toMatchObject(refusedWith('source-other-cluster'))
  expect(world.link.bootstrap).toEqual(['source:9092'])
})

test('a mirror that is no longer selected stays stopped until it is selected again', async () => {
  const world = new CommandWorld()
  expect(await world.run({ kind: 'alter', excludedTopics: ['pay*'] })).toMatchObject({
    stopped: ['payments'],
    warnings: [{ code: 'topic-not-selected' }]
  })
  expect(await world.run({ kind: 'resume', topics: ['payments'] })).toMatchObject(refusedWith('topic-not-selected'))
  await world.run({ kind: 'resume' })
  expect(world.states).toEqual(['copying', 'stopped'])
  expect(await world.run({ kind: 'alter', excludedTopics: [] })).toMatchObject({
    topics: ['payments'],
    warnings: [{ code: 'exclusions-replaced' }]
  })
  expect(world.states).toEqual(['copying', 'copying'])
})

test('checks the topics that are added, and names the groups that are dropped', async () => {
  const world = new CommandWorld({ topics: ['orders', 'payments'] })
  world.addMirror('app_log')
  world.sourceTopics = ['app.log', 'orders', 'payments']
  world.sourceGroups = ['a', 'b']
  expect(await world.run({ kind: 'alter', topics: ['*'] })).toMatchObject(refusedWith('topic-exists'))
  expect(await world.run({ kind: 'alter', groups: ['a'] })).toMatchObject({
    warnings: [{ code: 'groups-not-selected', message: expect.stringMatching(/: b$/) }]
  })
})

test('a link that has ended takes new addresses, but no patterns', async () => {
  const world = new CommandWorld({})
  await world.run({ kind: 'promote' })
  expect(await world.run({ kind: 'alter', topics: ['*'] })).toMatchObject(refusedWith('ended'))
  await world.run({ kind: 'alter', bootstrap: ['new:1'] })
  expect(world.link).toMatchObject({ state: 'ended', bootstrap: ['new:1'] })
})
