import { BrokerId } from '@gregor/base'
import { brokerValues, ConfigResourceType, parseBrokerConfig } from '@gregor/config'
import type { CleanerSettings } from '@gregor/log'
import { MetadataStore } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { cleanerSettings } from '../../../src/node/storage/cleaner-settings.ts'
import { topicSettings } from '../../../src/node/storage/topic-settings.ts'

const nodeId = BrokerId(1)
const { config } = parseBrokerConfig(
  new Map([
    ['log.cleaner.backoff.ms', '700'],
    ['log.cleaner.min.compaction.lag.ms', '10']
  ])
)

/** Returns metadata in which these values are set dynamically for all brokers. */
function imageWith(values: Readonly<Record<string, string>>): MetadataStore {
  const image = new MetadataStore()
  for (const [index, [key, value]] of Object.entries(values).entries())
    image.replay(index + 1, [{ type: 'config', resourceType: ConfigResourceType.broker, resourceName: '', key, value }])
  return image
}

const settingsWith = (values: Readonly<Record<string, string>>): CleanerSettings =>
  cleanerSettings(brokerValues(imageWith(values), nodeId, config))

test('log.cleaner.backoff.ms, log.cleaner.io.max.bytes.per.second: can be changed at runtime', () => {
  const before = { 'log.cleaner.backoff.ms': 700, 'log.cleaner.io.max.bytes.per.second': Number.MAX_VALUE }
  expect(settingsWith({})).toMatchObject(before)
  const changed = { 'log.cleaner.backoff.ms': '5', 'log.cleaner.io.max.bytes.per.second': '1e6' }
  expect(settingsWith(changed)).toMatchObject({
    'log.cleaner.backoff.ms': 5,
    'log.cleaner.io.max.bytes.per.second': 1_000_000
  })
})

test("log.cleaner.dedupe.buffer.size: can be changed at runtime, up to an eighth of the broker's memory", () => {
  const key = 'log.cleaner.dedupe.buffer.size'
  const keyBytesOf = (size: string): number => settingsWith({ [key]: size })[key]
  expect(['5000000', '134217728', '-1'].map(keyBytesOf)).toEqual([5_000_000, 64 << 20, 1 << 20])
})

test('log.cleaner.min.compaction.lag.ms, log.cleaner.max.compaction.lag.ms, log.cleaner.delete.retention.ms, log.cleaner.min.cleanable.ratio: these topic defaults can be changed at runtime', () => {
  const settingsOf = (image: MetadataStore) => topicSettings({ image, nodeId, config })('orders')
  expect(settingsOf(new MetadataStore())).toMatchObject({
    'min.compaction.lag.ms': 10,
    'max.compaction.lag.ms': 2 ** 63
  })
  const image = imageWith({
    'log.cleaner.min.compaction.lag.ms': '20',
    'log.cleaner.max.compaction.lag.ms': '30',
    'log.cleaner.delete.retention.ms': '40',
    'log.cleaner.min.cleanable.ratio': '0.1'
  })
  expect(settingsOf(image)).toMatchObject({
    'min.compaction.lag.ms': 20,
    'max.compaction.lag.ms': 30,
    'delete.retention.ms': 40,
    'min.cleanable.dirty.ratio': 0.1
  })
})
