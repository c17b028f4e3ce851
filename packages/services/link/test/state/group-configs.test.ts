import { ConfigSource } from '@gregor/config'
import { expect, test } from '@jest/globals'
import { changesOf, groupConfigConverter } from '../../src/state/group-configs.ts'

const own = (name: string, value: string) => ({ name, value, configSource: ConfigSource.group })
const inherited = (name: string, value: string) => ({ name, value, configSource: ConfigSource.default })
const described = [
  own('share.isolation.level', 'read_committed'),
  inherited('share.delivery.count.limit', '7'),
  inherited('share.record.lock.duration.ms', '30000'),
  inherited('consumer.session.timeout.ms', '50000')
]
const changes = (type: string | undefined, settings = {}, current = {}) =>
  Object.fromEntries(
    changesOf(
      groupConfigConverter(new Map(Object.entries(settings)))(described, type),
      new Map(Object.entries(current))
    )
  )

test.each(['share', undefined])('a group of type %s gets the inherited values that differ here', (type) => {
  expect(changes(type)).toEqual({ 'share.isolation.level': 'read_committed', 'share.delivery.count.limit': '7' })
})

test("this cluster's own defaults decide which inherited values differ", () => {
  const settings = { 'group.share.delivery.count.limit': '7', 'group.share.record.lock.duration.ms': '20000' }
  expect(changes('share', settings)).toEqual({
    'share.isolation.level': 'read_committed',
    'share.record.lock.duration.ms': '30000'
  })
})

test('an override is removed only if the source knows its key', () => {
  const current = {
    'share.isolation.level': 'read_committed',
    'share.delivery.count.limit': '3',
    'share.ordering': 'key'
  }
  expect(changes('consumer', {}, current)).toEqual({
    'consumer.session.timeout.ms': '50000',
    'share.delivery.count.limit': null
  })
})
