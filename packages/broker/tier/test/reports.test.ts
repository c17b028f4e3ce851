import { BucketError } from '@gregor/s3'
import { expect, test } from '@jest/globals'
import { TieredLeader } from './support/tiered-leader.ts'

const behind = 'gregor_tier_uploads_behind_seconds orders'

test('a bucket failure is reported with its cause and the upload lag', async () => {
  const leader = await TieredLeader.start()
  leader.before = ({ kind }) => (kind === 'put' ? Promise.reject(new BucketError('full', 'it is full')) : undefined)
  await leader.write(3)
  for (let round = 0; round < 3; round++) await leader.round()
  const measured = () => [behind, 'gregor_tier_failure_causes full'].map((name) => leader.metric(name))
  expect(leader.report).toMatchObject({ toUpload: { segments: 2, hold: 'due' }, problems: [{ cause: 'full' }] })
  expect(measured()).toEqual([60, 1])
  leader.before = () => {}
  await leader.round()
  expect(leader.report.toUpload).toEqual({ segments: 0, bytes: 0, hold: undefined, sinceMs: undefined })
  expect(measured()).toEqual([0, 0])
})

test('the backlog is updated while an upload hangs', async () => {
  const leader = await TieredLeader.start()
  leader.before = ({ kind }) => (kind === 'put' ? new Promise(() => {}) : undefined)
  await leader.write(2)
  await leader.round()
  await leader.write(3)
  await leader.round()
  expect([leader.report.toUpload.segments, leader.metric(behind)]).toEqual([4, 30])
})

test.each([
  ['copy-disabled', { 'remote.log.copy.disable': true }],
  ['copy-lag', { 'remote.copy.lag.ms': 3_600_000, 'remote.copy.lag.bytes': 1_000_000 }]
])('segments do not count as upload lag if a config (%s) holds them back', async (hold, config) => {
  const leader = await TieredLeader.start({ config })
  await leader.write(3)
  for (let round = 0; round < 2; round++) await leader.round()
  expect([leader.report.toUpload.hold, leader.metric(behind)]).toEqual([hold, 0])
})

test('the size is reported as a percentage of each retention limit, without counting any record twice', async () => {
  const leader = await TieredLeader.start({ config: { 'retention.bytes': 2000, 'local.retention.bytes': 1000 } })
  await leader.write(4)
  await leader.round()
  const percent = (name: string) => leader.metric(`kafka_log_remote_remotelogmanager_${name}sizeinpercent orders 0`)
  const { sizeBytes } = leader.log
  expect(leader.objects).toHaveLength(3)
  expect([percent('retention'), percent('localretention')]).toEqual([sizeBytes / 20, sizeBytes / 10].map(Math.floor))
})

test("a topic's metrics are removed when the broker no longer leads it, even without a scrape", async () => {
  const leader = await TieredLeader.start()
  const uploads = () => leader.metrics.values.get('kafka_server_brokertopicmetrics_remotecopyrequests_total orders')
  await leader.write(3)
  for (let round = 0; round < 2; round++) await leader.round()
  expect(uploads()).toBe(2)
  leader.manager.resign(leader.log)
  await leader.round()
  expect(uploads()).toBeUndefined()
})
