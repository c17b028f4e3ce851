import { defaultTopicConfig, type TopicConfigValues } from '@gregor/config'
import { expect, test } from '@jest/globals'
import { effectsOf, type PartitionFacts } from '../../src/configs/effects.ts'

type Values = Partial<TopicConfigValues>

function told(change: Values, facts: Partial<PartitionFacts> = {}, own: Values = {}): string {
  const before = { ...defaultTopicConfig, 'min.insync.replicas': 2, ...own }
  const partitions = [{ replicas: 3, inSync: 3, bytes: 4096, records: 100, expired: 0, ...facts }]
  return effectsOf({ before, after: { ...before, ...change }, partitions, checkEveryMs: 300_000 })
    .map(({ text }) => text)
    .join()
}

test.each<[Values, Partial<PartitionFacts>, string]>([
  [{ 'retention.ms': 1 }, { expired: 50 }, 'deletes up to 50 records (about 2.0 KiB) within 5 min'],
  [{ 'retention.ms': 1 }, {}, 'deletes no records now'],
  [{ 'retention.bytes': 1024 }, {}, 'deletes up to 75 records (about 3.0 KiB)'],
  [{ 'retention.bytes': 1024 }, { bytes: undefined }, 'may delete records'],
  [{ 'cleanup.policy': ['compact'] }, {}, 'all but the newest record of each key'],
  [{ 'min.insync.replicas': 3 }, { inSync: 2 }, '1 partition will reject writes'],
  [{ 'min.insync.replicas': 3 }, {}, 'as soon as one replica is unavailable'],
  [{ 'unclean.leader.election.enable': true }, {}, 'then lost']
])('given the change %j and the topic state %j, the preview says "%s"', (change, facts, text) => {
  expect(told(change, facts)).toContain(text)
})

test('retention affects a compacted topic only if its cleanup policy includes delete', () => {
  const compacted = { 'cleanup.policy': ['compact'] }
  expect(told({ 'retention.ms': 1 }, { expired: 100 }, compacted)).toContain('no effect')
  expect(told({ 'cleanup.policy': ['delete'] }, { expired: 100 }, compacted)).toContain('deletes up to 100 records')
})

test('the preview warns that disabling tiered storage affects records that exist only in the bucket', () => {
  const tiered = { 'remote.storage.enable': true }
  expect(told({ 'remote.storage.enable': false }, {}, tiered)).toContain(
    'deletes the records that are stored only in the bucket'
  )
  expect(told(tiered)).toBe('')
})

test('a harmless change produces no warning', () => {
  expect(told({ 'compression.type': 'lz4' }, { expired: 100, inSync: 1 })).toBe('')
})
