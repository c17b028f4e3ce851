import { defaultTopicConfig } from '@gregor/config'
import { expect, test } from '@jest/globals'
import { expiryOf, inheritedSettings, type Safety, weaknessesOf } from '../../src/continuous/statements/inherited.ts'

const topic = (configs: Partial<Safety['configs']>, others: Partial<Safety & { isSource: boolean }> = {}) => ({
  replicas: 1,
  partitions: 1,
  isSource: true,
  configs: { ...defaultTopicConfig, ...configs },
  ...others
})
const defaults = topic({})
const stream = { isCompacted: false, partitions: 1 }

test('a topic gets the safest value of each setting', () => {
  const inputs = [
    topic({ 'min.insync.replicas': 2, 'retention.ms': 1000, 'unclean.leader.election.enable': true }, { replicas: 3 }),
    topic({ 'flush.before.ack': true, 'retention.ms': 5000 }, { replicas: 2 })
  ]
  const durable = { 'min.insync.replicas': '2', 'flush.before.ack': 'true' }
  const lax = topic({ 'flush.before.ack': false })
  expect(inheritedSettings({ defaults: lax, inputs }, stream)).toEqual({
    replicas: 3,
    configs: { ...durable, 'retention.ms': '5000' }
  })
  expect(inheritedSettings({ defaults: lax, inputs }, { ...stream, isCompacted: true })).toEqual({
    replicas: 3,
    configs: durable
  })
})

test.each([
  ['the defaults', [topic({})], {}],
  ['a topic that keeps everything', [topic({ 'retention.ms': -1 }), topic({})], { 'retention.ms': '-1' }],
  ['the history of a compacted topic', [topic({ 'cleanup.policy': ['compact'] })], { 'retention.ms': '-1' }],
  ['a table that is only joined', [topic({}), topic({ 'cleanup.policy': ['compact'] }, { isSource: false })], {}],
  [
    'three partitions with a size limit',
    [topic({ 'retention.bytes': 100 }, { partitions: 3 })],
    { 'retention.bytes': '300' }
  ],
  [
    'a tiered topic',
    [topic({ 'remote.storage.enable': true, 'retention.ms': -1, 'local.retention.ms': 60_000 })],
    { 'remote.storage.enable': 'true', 'retention.ms': '-1', 'local.retention.ms': '60000' }
  ]
])('the retention of a stream over %s', (_, inputs, configs) => {
  expect(inheritedSettings({ defaults, inputs }, stream).configs).toEqual(configs)
})

test('an existing topic is weaker only where it can lose more', () => {
  const inputs = [topic({ 'min.insync.replicas': 2, 'retention.ms': -1 }, { replicas: 3 })]
  expect(weaknessesOf(topic({ 'retention.ms': 1000 }), inputs)).toEqual([
    '1 replica instead of 3',
    'min.insync.replicas=1 instead of 2',
    'retention.ms=1000 instead of -1'
  ])
  expect(
    weaknessesOf(topic({ 'min.insync.replicas': 3, 'cleanup.policy': ['compact'] }, { replicas: 4 }), inputs)
  ).toEqual([])
})

test.each<[Partial<Safety['configs']>, 'stream' | 'table', RegExp | undefined]>([
  [{}, 'stream', /^after .* \(retention.ms\)$/],
  [{}, 'table', /retention.ms/],
  [{ 'retention.ms': -1 }, 'stream', undefined],
  [{ 'retention.ms': -1, 'retention.bytes': 1024 }, 'stream', /^beyond .* \(retention.bytes\)$/],
  [{ 'cleanup.policy': ['compact'] }, 'table', undefined],
  [{ 'cleanup.policy': ['compact'] }, 'stream', /compaction/]
])('a refreshed view over a topic with %j, read as a %s, is warned of %s', (configs, role, expiry) => {
  expect(expiryOf(topic(configs), role)).toEqual(expiry && expect.stringMatching(expiry))
})
