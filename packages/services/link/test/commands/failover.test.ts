import { tooOld } from '@gregor/admin'
import { expect, test } from '@jest/globals'
import { changeLinks } from '../../../../broker/controller/src/core/links/change-links.ts'
import { vanishedProblem } from '../../src/state/vanished-topics.ts'
import { CommandWorld, refusedWith } from '../support/command-world.ts'

test('reports the worst recovery point', async () => {
  const world = new CommandWorld()
  world.report = (report) => ({ ...report, recoveryPointMs: report.topic === 'orders' ? 4200 : 10 })
  const completeUntilMs = world.time.nowMs - 4200
  expect(await world.run({ kind: 'failover', confirmed: true })).toMatchObject({
    lostSeconds: 4.2,
    completeUntilMs,
    warnings: []
  })
})

test('says what becomes of the mirror of a deleted topic, and counts no loss for it', async () => {
  const world = new CommandWorld()
  const { id: topicId } = world.controller.image.topicByName('orders')!
  const problem = vanishedProblem('dr', 'orders', 'deleted')
  const transitions = [{ topicId, from: ['copying'], state: 'stopped', problem } as const]
  world.controller.ask(changeLinks({ kind: 'move-mirrors', link: 'dr', transitions }))
  world.report = (report) => ({ ...report, recoveryPointMs: report.topic === 'orders' ? 86_400_000 : 10 })
  expect(await world.run({ kind: 'failover', confirmed: true })).toMatchObject({
    topics: ['orders', 'payments'],
    lostSeconds: 0.01,
    warnings: [{ code: 'source-topic-deleted', message: expect.stringMatching(/ordinary topics.*: orders$/) }]
  })
})

test('does not report a recovery point if one partition has none', async () => {
  const world = new CommandWorld()
  world.report = (report) => ({ ...report, recoveryPointMs: report.topic === 'orders' ? undefined : 10 })
  const warnings = [{ code: 'recovery-point-unknown' }]
  expect(await world.run({ kind: 'failover', confirmed: true })).toMatchObject({
    lostSeconds: null,
    completeUntilMs: null,
    warnings
  })
})

test('restores the earlier states if a leader is lost, and explains how to fail over the other topics', async () => {
  const world = new CommandWorld()
  await world.run({ kind: 'pause', topics: ['payments'] })
  world.report = (report) => (report.topic === 'orders' && report.state === 'closing' ? undefined : report)
  const refusal = await world.run({ kind: 'failover', confirmed: true })
  expect(refusal).toMatchObject(refusedWith('no-leader'))
  expect(JSON.stringify(refusal)).toContain('gregor link failover dr --exclude orders')
  expect(world.states).toEqual(['copying', 'paused'])
  await world.run({ kind: 'failover', confirmed: true, excludedTopics: ['orders'] })
  expect([world.states, world.link.state]).toEqual([['copying', 'failed-over'], 'running'])
})

test.each([
  ['before it begins', 'copying', 'too-old'],
  ['while the mirrors close', 'closing', 'no-leader']
])('changes nothing if a leader turns out to be too old %s', async (_, state, code) => {
  const world = new CommandWorld()
  world.report = (report) => {
    if (report.state === state) throw tooOld('node 2 is too old')
    return report
  }
  expect(await world.run({ kind: 'failover', confirmed: true })).toMatchObject(refusedWith(code))
  expect([world.states, world.link.state]).toEqual([['copying', 'copying'], 'running'])
})

test('asks before it abandons a source that answers, and a dry run says so', async () => {
  const world = new CommandWorld()
  expect(await world.run({ kind: 'failover' })).toMatchObject(refusedWith('source-answers'))
  expect(await world.run({ kind: 'failover', dryRun: true })).toMatchObject({ warnings: [{ code: 'source-answers' }] })
  expect(world.states).toEqual(['copying', 'copying'])
})

test.each(['down', 'hung'] as const)('does not ask if the source is %s', async (source) => {
  const world = new CommandWorld()
  world.source = source
  const startMs = world.time.nowMs
  expect(await world.run({ kind: 'failover' })).toMatchObject({ topics: ['orders', 'payments'], warnings: [] })
  expect(world.time.nowMs - startMs).toBeLessThan(2500)
})
