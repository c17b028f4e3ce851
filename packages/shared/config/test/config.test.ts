import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import {
  allBrokerKeys,
  brokerConfigSources,
  brokerKeys,
  brokerValues,
  ConfigResourceType,
  formatConfigValue,
  listenerKeysIn,
  listenerValues,
  checkDynamicBrokerConfigs,
  checkTopicConfigs,
  allTopicKeys,
  allGroupKeys,
  parseBrokerConfig,
  rackAwareSelector,
  resolveBrokerEntry,
  resolveTopicConfig,
  resolveTopicEntry,
  strayListenerKeys,
  topicKeys,
  type BrokerConfig,
  type BrokerConfigSources,
  type ListenerScope
} from '../src/index.ts'
import { ignoredKeys } from '../src/keys/broker/ignored-keys.ts'
import { unsupportedKeys } from '../src/keys/broker/unsupported-keys.ts'
import { imageOf } from './fake-image.ts'
import { kafkaDynamicKeys } from './kafka-dynamic-keys.ts'

function config(entries: Readonly<Record<string, string>> = {}): BrokerConfig {
  return parseBrokerConfig(new Map(Object.entries(entries))).config
}

/** Returns the config sources of broker 1, given a config file and dynamic settings. */
function sources(
  file: Readonly<Record<string, string>> = {},
  dynamic: Readonly<Record<string, Readonly<Record<string, string>>>> = {}
): BrokerConfigSources {
  return brokerConfigSources(imageOf(ConfigResourceType.broker, dynamic), BrokerId(1), config(file))
}

describe('the key tables', () => {
  test.each([...allBrokerKeys, ...allTopicKeys, ...allGroupKeys])(
    '%s has the correct name and valid documentation',
    (name, key) => {
      expect(key.name).toBe(name)
      expect(key.doc).toMatch(/^[A-Z].*[.]$/s)
      if (key.ignored === true) expect(key.doc).toContain('without effect')
      if (key.brokerDefault !== undefined) expect(allBrokerKeys.has(key.brokerDefault)).toBe(true)
    }
  )

  test('no broker key appears in more than one table', () => {
    const names = [brokerKeys, ignoredKeys, unsupportedKeys].flatMap((table) => Object.keys(table))
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([])
  })

  test('every default is a valid value for its key', () => {
    const texts = [...allBrokerKeys.values()].flatMap(({ name, defaultValue }) =>
      defaultValue === undefined || defaultValue === '' ? [] : [[name, formatConfigValue(defaultValue)] as const]
    )
    expect(parseBrokerConfig(new Map(texts)).problems).toEqual([])
  })

  test('gregor.drain: the key can be set dynamically but not in a file', () => {
    const { problems } = parseBrokerConfig(new Map([['gregor.drain', 'true']]))
    expect(problems).toMatchObject([{ key: 'gregor.drain', value: 'true' }])
  })

  test('a topic key and its broker key have the same default', () => {
    for (const { name, defaultValue, brokerDefault } of allTopicKeys.values()) {
      const broker = allBrokerKeys.get(brokerDefault ?? '')?.defaultValue
      if (broker !== undefined) expect([name, broker]).toEqual([name, defaultValue])
    }
  })
})

describe('a config file', () => {
  test('is parsed into typed values, with defaults for the keys that it omits', () => {
    const { values } = config({ 'node.id': '3', 'log.dirs': '/a, /b', 'auto.create.topics.enable': 'FALSE' })
    expect([values['node.id'], values['log.dirs'], values['auto.create.topics.enable']]).toEqual([
      3,
      ['/a', '/b'],
      false
    ])
    expect([values['num.partitions'], values['log.retention.ms'], values['broker.rack']]).toEqual([
      1,
      undefined,
      undefined
    ])
  })

  test('errors list the allowed values if a value is invalid, and suggest a fix if a key is misspelled', () => {
    const text = { 'num.partitions': 'many', 'min.insync.replicas': '0', 'num.patitions': '3', zzz: '1' }
    const { problems, unknown } = parseBrokerConfig(new Map(Object.entries(text)))
    expect(problems).toEqual([
      { key: 'num.partitions', value: 'many', allowed: 'a whole number from 1 to 2147483647' },
      { key: 'min.insync.replicas', value: '0', allowed: 'a whole number from 1 to 2147483647' }
    ])
    expect(unknown).toEqual([
      { key: 'num.patitions', nearest: 'num.partitions' },
      { key: 'zzz', nearest: undefined }
    ])
  })

  test('may use the supported Kafka class names', () => {
    const text = new Map([['replica.selector.class', 'com.example.Selector']])
    const allowed = 'nothing, or one of: org.apache.kafka.common.replica.RackAwareReplicaSelector'
    expect(parseBrokerConfig(text).problems).toMatchObject([{ key: 'replica.selector.class', allowed }])
    for (const value of ['', rackAwareSelector]) {
      expect(parseBrokerConfig(new Map([['replica.selector.class', value]])).problems).toEqual([])
    }
  })

  test('may contain JVM tuning settings, which have no effect', () => {
    const { problems, unknown } = parseBrokerConfig(new Map([['num.io.threads', '8']]))
    expect([problems, unknown, allBrokerKeys.get('num.io.threads')?.ignored]).toEqual([[], [], true])
    expect(brokerKeys).not.toHaveProperty(['num.io.threads'])
  })
})

describe('a per-listener key', () => {
  const file = {
    'ssl.client.auth': 'none',
    'listener.name.external.ssl.client.auth': 'required',
    'listener.name.external.sasl.login.class': 'of the listener',
    'listener.name.external.plain.sasl.login.class': 'of the mechanism',
    'listener.name.two.parts.ssl.client.auth': 'requested'
  }
  /** The key is typed as a plain string, because the test also looks up ignored keys. */
  const valueOf = (key: string, scope: ListenerScope): unknown =>
    (listenerValues(config(file), scope) as unknown as Record<string, unknown>)[key]

  test('takes precedence over the broker-wide key, but not over a per-mechanism key', () => {
    expect(valueOf('ssl.client.auth', { listener: 'EXTERNAL' })).toBe('required')
    expect(valueOf('ssl.client.auth', { listener: 'two.parts' })).toBe('requested')
    expect(valueOf('ssl.client.auth', { listener: 'INTERNAL' })).toBe('none')
    expect(valueOf('sasl.login.class', { listener: 'EXTERNAL' })).toBe('of the listener')
    expect(valueOf('sasl.login.class', { listener: 'EXTERNAL', mechanism: 'PLAIN' })).toBe('of the mechanism')
    expect(valueOf('sasl.login.class', { listener: 'EXTERNAL', mechanism: 'SCRAM-SHA-256' })).toBe('of the listener')
  })

  test('is recognized and validated if its base key can be set per listener', () => {
    const reported = (name: string, text: string): unknown => {
      const { problems, unknown } = parseBrokerConfig(new Map([[name, text]]))
      return [problems.map(({ allowed }) => allowed), unknown.map(({ nearest }) => nearest)]
    }
    expect(reported('listener.name.external.num.network.threads', '0')).toEqual([
      ['a whole number from 1 to 2147483647'],
      []
    ])
    expect(reported('listener.name.external.ssl.keystor.location', 'f')).toEqual([
      [],
      ['listener.name.external.ssl.keystore.location']
    ])
    expect(reported('listener.name.external.num.partitions', '3')).toEqual([[], ['num.partitions']])
  })

  test('is described together with the names that it falls back to, as in Kafka', () => {
    const from = sources(file, { '1': { 'listener.name.external.ssl.client.auth': 'requested' } })
    expect(listenerKeysIn(from)).toEqual(Object.keys(file).filter((name) => name.startsWith('listener')))
    const { value, source, synonyms } = resolveBrokerEntry('listener.name.external.ssl.client.auth', from)!
    expect([value, source]).toEqual(['requested', 2])
    expect(synonyms.map((synonym) => `${synonym.source} ${synonym.name}=${synonym.value}`)).toEqual([
      '2 listener.name.external.ssl.client.auth=requested',
      '4 listener.name.external.ssl.client.auth=required',
      '4 ssl.client.auth=none',
      '5 ssl.client.auth=none'
    ])
    const ofMechanism = resolveBrokerEntry('listener.name.external.plain.sasl.login.class', from)!
    expect(ofMechanism.synonyms.map((synonym) => synonym.value)).toEqual(['of the mechanism', 'of the listener'])
  })

  test('has no effect if the listener does not exist', () => {
    expect(strayListenerKeys(config(file).explicit, ['EXTERNAL'])).toEqual(['listener.name.two.parts.ssl.client.auth'])
  })
})

describe('a topic config', () => {
  const retention = (own: string | undefined, from: BrokerConfigSources): unknown => {
    const { value, source } = resolveTopicEntry(
      topicKeys['retention.ms'],
      new Map(own === undefined ? [] : [['retention.ms', own]]),
      from
    )
    return [value, source]
  }

  test("falls back to the broker's value under any synonym, and then to the default", () => {
    const file = { 'log.retention.hours': '2', 'log.retention.minutes': '5' }
    expect(retention('1', sources(file))).toEqual(['1', 1])
    const dynamic = { '': { 'log.retention.ms': '8' }, '1': { 'log.retention.ms': '9' } }
    expect(retention(undefined, sources(file, dynamic))).toEqual(['9', 2])
    expect(retention(undefined, sources(file, { '': dynamic[''] }))).toEqual(['8', 3])
    expect(retention(undefined, sources(file))).toEqual(['300000', 4])
    expect(retention(undefined, sources({ 'log.retention.hours': '2' }))).toEqual(['7200000', 4])
    expect(retention(undefined, sources({ 'log.retention.hours': '-1' }))).toEqual(['-1', 4])
    expect(retention(undefined, sources())).toEqual(['604800000', 5])
  })

  test('is described with every source that sets it, starting with the effective one', () => {
    const { synonyms } = resolveTopicEntry(
      topicKeys['retention.ms'],
      new Map([['retention.ms', '1']]),
      sources({ 'log.retention.hours': '2', 'log.retention.ms': '8' })
    )
    expect(synonyms.map(({ name, value, source }) => `${source} ${name}=${value}`)).toEqual([
      '1 retention.ms=1',
      '4 log.retention.ms=8',
      '4 log.retention.hours=2',
      '5 log.retention.hours=168'
    ])
  })

  test('has a typed value and falls back to its default if it is unset', () => {
    const overrides = new Map([
      ['cleanup.policy', 'compact,delete'],
      ['segment.bytes', '1048576']
    ])
    expect(resolveTopicConfig(overrides, sources())).toMatchObject({
      'cleanup.policy': ['compact', 'delete'],
      'segment.bytes': 1_048_576,
      'retention.ms': 604_800_000
    })
  })

  test('is rejected with a readable error message if it is invalid', () => {
    const check = (name: string, value: string): unknown => checkTopicConfigs(new Map([[name, value]]))
    expect(check('retention.ms', '5')).toMatchObject({ ok: true })
    const message = expect.stringContaining('did you mean retention.ms?')
    expect(check('retention.sm', '5')).toMatchObject({ error: { message } })
    const value = 'Invalid value x for topic config cleanup.policy: it takes a comma-separated list of: compact, delete'
    expect(check('cleanup.policy', 'x')).toEqual({ ok: false, error: { code: 'INVALID_CONFIG', message: value } })
  })
})

describe('a broker config', () => {
  test('can change without a restart only if it is marked as dynamic', () => {
    const check = (name: string, value: string): unknown =>
      checkDynamicBrokerConfigs(new Map([[name, value]]), config().values)
    expect(check('log.retention.ms', '5')).toMatchObject({ ok: true })
    expect(check('node.id', '5')).toMatchObject({ error: { message: expect.stringContaining('config file') } })
    expect(check('log.retention.ms', 'x')).toMatchObject({ ok: false })
  })

  test.each([
    [99, 100, false],
    [100, 100, true],
    [200, 200, true],
    [201, 200, false]
  ])(
    'is rejected if it is outside its limits, but a value that is already stored is clamped: %i',
    (value, effective, ok) => {
      const name = 'group.streams.assignment.interval.ms'
      const file = config({
        'group.streams.min.assignment.interval.ms': '100',
        'group.streams.max.assignment.interval.ms': '200'
      })
      expect(checkDynamicBrokerConfigs(new Map([[name, `${value}`]]), file.values).ok).toBe(ok)
      const image = imageOf(ConfigResourceType.broker, { '': { [name]: `${value}` } })
      expect(brokerValues(image, BrokerId(1), file)[name]).toBe(effective)
    }
  )

  test('is dynamic whenever Apache Kafka treats it as dynamic', () => {
    // In Gregor, changing these keys requires a restart, because a broker opens its listeners only once.
    const fixed = ['listener.security.protocol.map', 'listeners']
    const dynamic = [...allBrokerKeys.values()].filter((key) => key.dynamic === true && key.own !== true)
    const names = dynamic.map(({ name }) => name).filter((name) => !/^(ssl|sasl)\./.test(name))
    expect(names.toSorted()).toEqual(kafkaDynamicKeys.filter((name) => !fixed.includes(name)))
  })

  test('is described with its source, and has no value if the key is unset', () => {
    expect(resolveBrokerEntry('num.partitions', sources({ 'num.partitions': '4' }))).toMatchObject({
      value: '4',
      source: 4
    })
    expect(resolveBrokerEntry('broker.rack', sources())).toMatchObject({ value: undefined, source: 5 })
    expect(resolveBrokerEntry('nonsense', sources())).toBeUndefined()
  })
})
