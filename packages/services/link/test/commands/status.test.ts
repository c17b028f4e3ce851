import { expect, test } from '@jest/globals'
import { smallSendBuffer, throttled } from '../../src/records/problems.ts'
import type { PartitionReport } from '../../src/reports.ts'
import { CommandWorld } from '../support/command-world.ts'

const unreachable = { code: 'source-unreachable', message: 'connection refused', nextStep: 'Start the source.' }

test.each<[Partial<PartitionReport> | undefined, string | undefined, number | null, number | null]>([
  [{ committedOffset: 2, recoveryPointMs: 900 }, undefined, 0.9, 3],
  [{ committedOffset: 2, recoveryPointMs: undefined }, 'recovery-point-unknown', null, 3],
  [{ recoveryPointMs: 61_000 }, 'behind', 61, null],
  [{ recoveryPointMs: 61_000, problem: unreachable }, 'source-unreachable', 61, null],
  [{ committedOffset: 2, recoveryPointMs: 61_000, problem: unreachable }, 'source-unreachable', 61, null],
  [{ committedOffset: 2, recoveryPointMs: 61_000, problem: throttled(1) }, 'source-throttled', 61, 3],
  [
    { committedOffset: 2, recoveryPointMs: 61_000, problem: smallSendBuffer(1, 65_536, 80) },
    'source-send-buffer',
    61,
    3
  ],
  [{ recoveryPointMs: 61_000, problem: throttled(1) }, 'source-throttled', 61, null],
  [undefined, 'no-leader', null, null]
])('a partition that reports %j has the problem %s', async (fields, code, recoveryPointSeconds, lag) => {
  const world = new CommandWorld()
  world.report = (report) => (report.topic === 'orders' ? fields && { ...report, ...fields } : report)
  const problems = code === undefined ? [] : [{ code, topics: ['orders'] }]
  const mirrors = [
    { recoveryPointSeconds, lag },
    { recoveryPointSeconds: 0.25, lag: 0 }
  ]
  const link = { healthy: code === undefined, recoveryPointSeconds, lag, problems, mirrors }
  expect(await world.run({ kind: 'status' })).toMatchObject({ links: [link] })
})

test('a paused link is not healthy, and its lag is unknown', async () => {
  const world = new CommandWorld()
  await world.run({ kind: 'pause' })
  const link = { healthy: false, lag: null, problems: [{ code: 'paused' }] }
  expect(await world.run({ kind: 'status' })).toMatchObject({ links: [link] })
  await world.run({ kind: 'resume' })
  expect(await world.run({ kind: 'status' })).toMatchObject({ links: [{ healthy: true, lag: 0 }] })
})

test('a topic with transactions has no recovery point until it has a cut', async () => {
  const world = new CommandWorld()
  world.report = (report) => ({ ...report, recoveryPointMs: 10, hasTransactions: report.topic === 'orders' })
  const mirrors = [{ recoveryPointSeconds: null }, { recoveryPointSeconds: 0.01 }]
  expect(await world.run({ kind: 'status' })).toMatchObject({ links: [{ recoveryPointSeconds: null, mirrors }] })
})
