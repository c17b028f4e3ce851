import { expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { ConfigResourceType, parseBrokerConfig } from '@gregor/config'
import { MetadataStore } from '@gregor/metadata'
import { topicSettings } from '../../../src/node/storage/topic-settings.ts'

const { config } = parseBrokerConfig(new Map([['node.id', '1']]))

function settingsOfTopics() {
  const image = new MetadataStore()
  const set = (resourceType: number, resourceName: string, key: string, value: string): void => {
    image.replay(image.appliedIndex + 1, [{ type: 'config', resourceType, resourceName, key, value }])
  }
  return { settingsOf: topicSettings({ image, nodeId: BrokerId(1), config }), set }
}

test('thousands of topics with the same overrides share one object', () => {
  const { settingsOf, set } = settingsOfTopics()
  for (const name of ['a', 'b']) set(ConfigResourceType.topic, name, 'retention.ms', '1000')
  const names = ['a', 'b', ...Array.from({ length: 3000 }, (_, index) => `plain-${index}`)]
  expect(new Set(names.map((name) => settingsOf(name))).size).toBe(2)
  expect(settingsOf('b')['retention.ms']).toBe(1000)
})

test('cluster-wide and per-broker dynamic configs take effect immediately', () => {
  const { settingsOf, set } = settingsOfTopics()
  expect(settingsOf('a')['retention.ms']).toBe(604_800_000)
  set(ConfigResourceType.broker, '', 'log.retention.ms', '5000')
  expect(settingsOf('a')['retention.ms']).toBe(5000)
  set(ConfigResourceType.broker, '1', 'log.retention.ms', '7000')
  expect(settingsOf('a')['retention.ms']).toBe(7000)
})

test("a topic's config overrides are applied to its logs", () => {
  const { settingsOf, set } = settingsOfTopics()
  set(ConfigResourceType.topic, 'a', 'cleanup.policy', 'compact,delete')
  set(ConfigResourceType.topic, 'a', 'segment.bytes', '1048576')
  set(ConfigResourceType.topic, 'a', 'message.timestamp.type', 'LogAppendTime')
  const wanted = {
    'cleanup.policy': ['compact', 'delete'],
    'segment.bytes': 1_048_576,
    'message.timestamp.type': 'LogAppendTime'
  }
  expect(settingsOf('a')).toMatchObject(wanted)
})
