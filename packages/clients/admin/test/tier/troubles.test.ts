import { PartitionIndex } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { tierFacts } from '../../src/health/collect.ts'
import { evaluate } from '../../src/health/evaluate.ts'
import type { LeaderTier, TierReports } from '../../src/tier/tier-reports.ts'
import { causeAndTodo } from '../../src/tier/troubles.ts'
import { judgeTier } from '../../src/why/why-tier.ts'
import { facts } from '../health/support.ts'

const findingsOf = (reports: TierReports) =>
  evaluate(facts({ tier: tierFacts(reports) })).flatMap(({ findings }) => findings)

const atMs = 10_000_000
const well: LeaderTier = {
  topic: 'orders',
  topicId: 'id',
  partition: PartitionIndex(0),
  leader: 1,
  atMs,
  logStartOffset: 0,
  localStartOffset: 80,
  tierEndOffset: 90,
  logEndOffset: 100,
  localBytes: 2048,
  remote: { objects: 9, bytes: 9216 },
  toUpload: { segments: 0, bytes: 0, hold: undefined, sinceMs: undefined },
  toDelete: { segments: 0, bytes: 0 },
  retentionUsed: { total: undefined, local: undefined },
  uploadedMs: atMs - 5000,
  problems: []
}
const waiting = (minutes: number, hold: LeaderTier['toUpload']['hold'] = 'due'): LeaderTier => ({
  ...well,
  toUpload: { segments: 2, bytes: 2048, hold, sinceMs: atMs - minutes * 60_000 }
})
const full = (partition: number, minutes: number): LeaderTier => ({
  ...waiting(minutes),
  partition: PartitionIndex(partition),
  problems: [
    {
      activity: 'upload',
      cause: 'full',
      message: 'it is full (507). Raise its quota',
      sinceMs: atMs - minutes * 60_000
    }
  ]
})
const told = (...partitions: LeaderTier[]): TierReports => ({ partitions, withoutBucket: [], missing: [] })
const replicas = new Map([1, 2].map((id) => [id, { offlineDirs: [], freeBytes: 2 ** 30 / id }]))

test('`gregor why` states the cause once and names the broker with the least free disk space', () => {
  expect(judgeTier(told(full(0, 40)), replicas)).toMatchObject({
    troubles: ['uploads fail'],
    sentences: [
      expect.stringMatching(/^The bucket has offsets 0 to 89 .* disk has offsets 80 to 99/),
      expect.stringMatching(/^2 closed segments .* are waiting for upload, for 40 min/),
      'Uploads fail (for 40 min 0 s): it is full (507).',
      expect.stringMatching(/on broker 2, has 512.* MiB free\.$/)
    ],
    todo: ['raise its quota']
  })
})

test.each([
  [waiting(29), []],
  [waiting(31), [/^uploads are behind in 1 tiered partition \(orders-0\): .*too slow/]],
  [waiting(31, 'uncommitted'), [/a transaction is still open/]]
])('an upload backlog is reported after half an hour (%#)', (report, expected) => {
  expect(findingsOf(told(report)).map(({ what }) => what)).toEqual(expected.map((text) => expect.stringMatching(text)))
})

test('the health check reports each cause only once, even if it affects several partitions and brokers', () => {
  const withoutBucket = [1, 2].map((broker) => ({ broker, message: 'it does not exist. Create it' }))
  expect(findingsOf({ ...told(full(0, 2), full(1, 3)), withoutBucket })).toMatchObject([
    {
      level: 'problem',
      what: 'uploads fail in 2 tiered partitions (orders-0, orders-1): it is full (507)',
      todo: 'raise its quota',
      sinceMs: facts().nowMs - 180_000
    },
    { level: 'problem', what: 'brokers 1, 2 cannot use the bucket: it does not exist', todo: 'create it' }
  ])
})

test('a failure to list the bucket is shown instead of earlier upload failures', () => {
  const [upload] = full(0, 3).problems
  const report = { ...full(0, 3), problems: [upload!, { ...upload!, activity: 'list' as const }] }
  expect(judgeTier(told(report), replicas).troubles).toEqual(['uploads and retention are stalled'])
})

test('the remote state is reported as unknown if a leader does not respond', () => {
  const silent = { ...told(), missing: ['Broker 1 does not answer.'] }
  expect(judgeTier(silent, replicas).sentences).toEqual([
    'The state of tiered storage is unknown: Broker 1 does not answer.'
  ])
})

test("the reported cause includes the object store's response", () => {
  expect(causeAndTodo('it denies (403 No. Go away). Allow it. Or wait')).toEqual({
    cause: 'it denies (403 No. Go away)',
    todo: 'allow it. Or wait'
  })
  expect(causeAndTodo('it refuses (400 No. Go away)').cause).toBe('it refuses (400 No. Go away)')
})
