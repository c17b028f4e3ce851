import type { HttpRequest } from '@gregor/http'
import { expect, test } from '@jest/globals'
import { routes } from '../src/http/group-routes.ts'
import type { Wiring } from '../src/http/wiring.ts'

const detail = 'no tasks can be assigned: Source topics are missing: salaries.'

test.each([
  [['orders', 'salaries'], detail],
  [['orders'], 'no tasks can be assigned (the cause is hidden without Describe on all topics of the group)']
])('the history of a streams group, for a user who may describe %j', async (allowed, expected) => {
  const events = [{ detail, topics: ['orders', 'salaries'] }, { detail: 'no members' }]
  const request = {
    query: new URLSearchParams({ group: 'app' }),
    caller: { principal: 'User:erin', require: () => {}, may: (_: unknown, topic: string) => allowed.includes(topic) },
    session: { cluster: { coordinatorOf: async () => ({ id: 1 }) } },
    node: { self: { askBroker: async () => ({ status: 200, body: JSON.stringify({ events }) }) } }
  }
  const history = routes({} as Wiring).find(({ path }) => path === '/groups/history')!
  expect(await history.handle(request as unknown as HttpRequest)).toMatchObject({
    body: JSON.stringify({ events: [{ detail: expected }, { detail: 'no members' }] })
  })
})
