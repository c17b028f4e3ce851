import { operations, privateOperations } from '@gregor/admin/operations'
import type { CallContext } from '@gregor/http'
import { expect, test } from '@jest/globals'
import { loadCalls } from '../../src/calls/table.ts'
import type { Wiring } from '../../src/http/wiring.ts'

const callNamed = async (name: string, wiring = {}) =>
  (await loadCalls(name, wiring as Wiring)).find((call) => call.name === name)

test('every operation that runs on a node has its call, with the same permission', async () => {
  for (const { name, runsOn, permission } of [...operations, ...privateOperations])
    if (runsOn !== undefined) expect(await callNamed(name)).toMatchObject({ name, runsOn, permission })
})

const detail = 'no tasks can be assigned: Source topics are missing: salaries.'

test.each([
  [['orders', 'salaries'], detail],
  [['orders'], 'no tasks can be assigned (the cause is hidden without Describe on all topics of the group)']
])('the history of a streams group, for a user who may describe %j', async (allowed, expected) => {
  const events = [{ detail, topics: ['orders', 'salaries'] }, { detail: 'no members' }]
  const running = () => ({ groups: { history: async () => ({ errorCode: 0, events }) } })
  const context = { node: {}, caller: { may: (_: unknown, topic: string) => allowed.includes(topic) } }
  const call = await callNamed('groups describe history', { running })
  const history = await call!.run(context as unknown as CallContext, { group: 'app' } as never)
  expect(history).toEqual({ group: 'app', events: [{ detail: expected }, { detail: 'no members' }] })
})
