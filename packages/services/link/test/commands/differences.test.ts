import { expect, test } from '@jest/globals'
import { CommandWorld, refusedWith } from '../support/command-world.ts'

const users = { code: 'missing-users', message: 'alice has no password', nextStep: 'Add her.' }
const config = { code: 'config-not-copied', message: 'a config is left out', nextStep: 'Remove it.', topic: 'orders' }
const unchanged = ['copying', 'copying']

function worldWith(...differences: CommandWorld['differences']): CommandWorld {
  return Object.assign(new CommandWorld(), { differences })
}

test('the status lists the differences of a link that is healthy', async () => {
  const differences = [{ code: 'missing-users', topics: [] }, { topics: ['orders'] }]
  const links = [{ healthy: true, differences }]
  expect(await worldWith(users, config).run({ kind: 'status' })).toMatchObject({ links })
})

test.each([false, true])('a promotion is refused before it changes anything (dry run: %s)', async (dryRun) => {
  const world = worldWith(users, config)
  world.afterChange = ({ kind }) => {
    throw new Error(`unexpected ${kind}`)
  }
  const result = await world.run({ kind: 'promote', topics: ['o*'], fence: true, accept: ['missing-users'], dryRun })
  const line = `gregor link promote dr 'o*' --fence ${dryRun ? '--dry-run ' : ''}--accept missing-users,config-not-copied`
  const summary = { code: 'differences', nextStep: expect.stringContaining(line) }
  expect(result).toMatchObject({ problems: [{ code: 'config-not-copied' }, summary] })
})

test('a difference that the final round finds rolls the promotion back', async () => {
  const world = worldWith()
  world.onRound = (kind) => void (world.differences = kind === 'final' ? [users] : [])
  expect(await world.run({ kind: 'promote', fence: true })).toMatchObject(refusedWith('missing-users', 'differences'))
  expect([world.states, world.fences.size]).toEqual([unchanged, 0])
})

test('a difference that was resolved a moment ago does not stop a promotion', async () => {
  const world = worldWith(users)
  world.onRound = () => void (world.differences = [])
  expect(await world.run({ kind: 'promote' })).toMatchObject({ topics: ['orders', 'payments'], differences: [] })
})

test.each(['not-compared', 'offsets-behind'])('a promotion leaves %s to its final round', async (code) => {
  const world = worldWith({ ...users, code })
  world.onRound = (kind) => void (kind === 'final' && (world.differences = []))
  expect(await world.run({ kind: 'promote' })).toMatchObject({ topics: ['orders', 'payments'], differences: [] })
})

test.each([['all'], ['missing-users']])('a promotion lists what it was told to accept (%s)', async (code) => {
  const result = await worldWith(users, config).run({ kind: 'promote', topics: ['payments'], accept: [code] })
  expect(result).toMatchObject({ topics: ['payments'], differences: [users] })
})

test('an unknown code is an error, even if nothing differs', async () => {
  const world = worldWith()
  const result = await world.run({ kind: 'promote', accept: ['missing-user'] })
  expect([result, world.states]).toMatchObject([{ refusal: 'invalid' }, unchanged])
})

test('a failover lists the differences of its topics', async () => {
  const world = worldWith(users, config)
  expect(await world.run({ kind: 'failover', confirmed: true, topics: ['payments'] })).toMatchObject({
    differences: [users]
  })
  expect(await world.run({ kind: 'failover', confirmed: true })).toMatchObject({
    differences: [users, { topics: ['orders'] }]
  })
})
