import { expect, test } from '@jest/globals'
import { parseProperties } from '@gregor/config'
import { clientAddress } from '../../../src/commands/migrate-live/kafka-address.ts'
import { excludedConfigs, type KafkaTopic, leftBehind } from '../../../src/commands/migrate-live/left-behind.ts'
import { mirrorFile, selection } from '../../../src/commands/migrate-live/mirror-file.ts'

const file = mirrorFile({
  kafka: { bootstrap: 'k:1', client: 'security.protocol=SSL\nssl.key.password=ä\\\\b\ngroup.id=mine' },
  gregor: { bootstrap: 'g:1', client: '' },
  replicas: 2,
  batchBytesMax: 5_000_000,
  excludedConfigs: []
})

test("writes the client's security settings in a format that Java can read", () => {
  const ofKafka = parseProperties(file).filter(({ key }) => /^kafka\.(?!consumer)/.test(key))
  expect(ofKafka.map(({ key, value }) => `${key}=${value}`)).toEqual([
    'kafka.bootstrap.servers=k:1',
    'kafka.security.protocol=SSL',
    String.raw`kafka.ssl.key.password=ä\b`
  ])
  expect(file).toMatch(/^[\n -~]*$/)
})

test('selects all non-internal topics by default, or the subset that the user configured', () => {
  const names = ['orders', 'orders2', 'app.internal', '_schemas', '__consumer_offsets', 'mm2-configs.x.internal']
  expect(names.filter(selection(file, 'topics'))).toEqual(names.slice(0, 4))
  expect(names.filter(selection(`${file}kafka->gregor.topics=orders, _s.*`, 'topics'))).toEqual(['orders', '_schemas'])
  expect(() => selection('topics=(', 'topics')).toThrow('topics=( in')
})

test.each([
  ['', 'localhost:9092'],
  ['listeners=C://:1,P://0.0.0.0:2\ncontroller.listener.names=C', 'localhost:2'],
  ['listeners=P://:2\nadvertised.listeners=P://[::1]:3', '[::1]:3'],
  ['listeners=IN://a:1, OUT://b:2\ninter.broker.listener.name=IN', 'b:2'],
  ['listeners=IN://a:1\ninter.broker.listener.name=IN', 'a:1']
])('given %j, finds the client address %s', (text, address) => {
  expect(clientAddress('f', text)).toBe(address)
})

test('finds no client address in the properties of a controller', () => {
  expect(() => clientAddress('f', 'listeners=C://:1\ncontroller.listener.names=C')).toThrow('--from HOST:PORT')
})

test('excludes a config that Gregor would reject, and reports it as not copied', () => {
  const configs: KafkaTopic['configs'] = [
    { name: 'retention.ms', value: '5', source: 'topic' },
    { name: 'vendor.key', value: 'x', source: 'topic' },
    { name: 'min.insync.replicas', value: '2', source: 'all brokers' }
  ]
  const topics = [{ name: 'heartbeats', partitions: 1, configs }]
  expect(excludedConfigs(topics)).toContain('vendor.key')
  expect(leftBehind(topics, [{ id: 'jobs', type: 'share' }]).slice(-3)).toEqual([
    expect.stringContaining(': vendor.key=x of heartbeats.'),
    expect.stringContaining('kafka.heartbeats'),
    expect.stringContaining(': jobs.')
  ])
})
