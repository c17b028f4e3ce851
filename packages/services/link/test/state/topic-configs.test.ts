import { expect, test } from '@jest/globals'
import { ConfigSource } from '@gregor/config'
import { configConverter } from '../../src/state/topic-configs.ts'

type Values = Record<string, string>

function convert(
  source: { own?: Values; broker?: Values; defaults?: Values },
  here: Values = {},
  keepsRecords = false
) {
  const from = (configSource: number, values: Values = {}) =>
    Object.entries(values).map(([name, value]) => ({ name, value, configSource }))
  return configConverter(
    { keepsRecords, schemas: 'topic' },
    new Map(Object.entries(here))
  )([
    ...from(ConfigSource.topic, source.own),
    ...from(ConfigSource.staticBroker, source.broker),
    ...from(ConfigSource.default, source.defaults)
  ])
}

test('overrides are copied even if they equal the default, except for hardware-specific configs', () => {
  const own = { 'retention.ms': '604800000', 'min.insync.replicas': '3', 'remote.storage.enable': 'true' }
  expect(convert({ own })).toEqual({ configs: { 'retention.ms': '604800000' }, rejections: [] })
})

test("a value that the source inherits becomes an override only if this cluster's default differs", () => {
  const broker = { 'retention.ms': '-1', 'cleanup.policy': 'compact', 'segment.bytes': '5000000' }
  const defaults = {
    'max.message.bytes': '1048588',
    'max.compaction.lag.ms': '9223372036854775807',
    'retention.bytes': '-1'
  }
  expect(convert({ broker, defaults }).configs).toEqual({ 'retention.ms': '-1', 'cleanup.policy': 'compact' })
  const here = { 'log.retention.hours': '1', 'message.max.bytes': '1000' }
  expect(convert({ defaults: { ...defaults, 'retention.ms': '604800000' } }, here).configs).toEqual({
    'retention.ms': '604800000',
    'max.message.bytes': '1048588'
  })
  expect(convert({ broker }, {}, true).configs).toEqual({ 'cleanup.policy': 'compact' })
})

test('the single timestamp limit from before Kafka 4.0 is converted to the two newer limits', () => {
  const [old, before, after] = ['difference', 'before', 'after'].map((word) => `message.timestamp.${word}.max.ms`) as [
    string,
    string,
    string
  ]
  const unlimited = '9223372036854775807'
  expect(convert({ own: { [old]: '5' } }).configs).toEqual({ [before]: '5', [after]: '5' })
  expect(convert({ own: { [old]: '5', [after]: '7' }, defaults: { [before]: unlimited } }).configs).toEqual({
    [before]: '5',
    [after]: '7'
  })
  expect(convert({ defaults: { [old]: unlimited } }).configs).toEqual({ [after]: unlimited })
})

test('an override that Gregor does not accept is reported, and the other configs are copied', () => {
  const own = {
    'compression.type': 'brotli',
    'diskless.enable': 'true',
    'message.format.version': '2.3',
    'retention.ms': '5'
  }
  expect(convert({ own, defaults: { 'vendor.setting': '1' } })).toEqual({
    configs: { 'retention.ms': '5' },
    rejections: [expect.stringContaining('brotli'), expect.stringContaining('diskless.enable')]
  })
})
