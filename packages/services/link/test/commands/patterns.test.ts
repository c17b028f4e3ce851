import { expect, test } from '@jest/globals'
import { fromRegex } from '../../src/commands/patterns.ts'
import type { LinkCommand } from '../../src/commands/types.ts'
import { CommandWorld, refusedWith } from '../support/command-world.ts'

test.each([
  ['secret.*', 'secret*'],
  ['.*', '*'],
  ['^secret-.+$', 'secret-*'],
  ['secret\\..*', 'secret.**'],
  ['.*\\.internal|__.*', '*.internal,__*'],
  ['app-(eu|us)-[0-9]+', 'app-eu-*,app-us-*']
])('the regular expression %s is written as %s', (regex, patterns) => expect(fromRegex(regex).join()).toBe(patterns))

function create(fields: Partial<LinkCommand<'create'>>, topics = ['secret-keys', 'secrets', 'sales', 'sales.eu']) {
  const world = new CommandWorld()
  world.sourceTopics = topics
  world.sourceGroups = ['app-1', 'a+b']
  return world.run({ kind: 'create', name: 'second', bootstrap: ['source:9092'], dryRun: true, ...fields })
}

test.each([
  [{ excludedTopics: ['secret.*'] }, 'secret*'],
  [{ excludedTopics: ['sales.*'] }, 'sales.**'],
  [{ excludedTopics: ['later.*'] }, 'later*'],
  [{ excludedTopics: ['secrets|sales'] }, 'secrets,sales'],
  [{ topics: ['.*'] }, '*'],
  [{ topics: ['secret.*'] }, 'secret*'],
  [{ groups: ['app.*'] }, 'app*'],
  [{ groups: ['^(x|y)$'] }, 'x,y']
])('%j is refused with the spelling %s', async (fields, spelling) => {
  const problems = [{ nextStep: expect.stringContaining(`write '${spelling}'`) }]
  expect(await create(fields)).toMatchObject({ refusal: 'invalid', problems })
})

test('a dot and a star are legal if they select what they say', async () => {
  const topics = ['sales.eu', 'stock']
  expect(await create({ excludedTopics: ['sales.*'] }, topics)).toMatchObject({ topics: ['stock'], warnings: [] })
  expect(await create({ excludedTopics: ['sales.**', 'secret*'], groups: ['a+b'] })).toMatchObject({
    topics: ['sales'],
    warnings: []
  })
  expect(await create({ topics: ['sales.*'] })).toMatchObject({
    topics: ['sales.eu'],
    warnings: [{ code: 'pattern-is-regex', message: expect.stringMatching(/does not match sales$/) }]
  })
})

test('each pattern that matches nothing is named', async () => {
  const warnings = ['t*', 'x', 'g*'].map((name) => ({ message: expect.stringContaining(`: ${name}`) }))
  expect(await create({ topics: ['sales', 't*'], excludedTopics: ['x'], groups: ['g*'] })).toMatchObject({ warnings })
})

test('a failover does not take a topic that an exclusion was meant to leave out', async () => {
  const world = new CommandWorld()
  world.addMirror('orders.eu')
  expect(await world.run({ kind: 'failover', excludedTopics: ['orders.*'] })).toMatchObject(
    refusedWith('pattern-is-regex')
  )
  expect(world.states).toEqual(['copying', 'copying', 'copying'])
})
