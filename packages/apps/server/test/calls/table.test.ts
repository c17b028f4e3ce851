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

const refused = (refusal: string, code: string) => async () => ({
  refusal,
  problems: [{ code, message: 'it failed', nextStep: 'Wait.' }]
})

test.each([
  ['fails on this broker', () => Promise.reject(new Error('a bug')), 'unavailable', ['FailoverLink']],
  ['fails on the broker that manages links', refused('conflict', 'interrupted'), 'conflict', ['FailoverLink']],
  ['is refused before it starts', refused('conflict', 'busy'), 'conflict', []]
])('the audit log and the refusal of a link command that %s', async (_, run, refusal, expected) => {
  const audited: string[] = []
  const context = { caller: { changed: ({ operation }: { operation: string }) => audited.push(operation) } }
  const call = await callNamed('link failover', { running: () => ({ links: { run } }) })
  const running = call!.run(context as unknown as CallContext, { name: 'dr' } as never)
  await expect(running).rejects.toMatchObject({ reason: 'link-refused', fields: { refusal } })
  expect(audited).toEqual(expected)
})
