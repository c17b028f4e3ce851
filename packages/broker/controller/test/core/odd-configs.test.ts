import { describe, expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { alterConfigs, incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { createTopics } from '../../src/core/admin/create-topics.ts'
import { CoreHarness } from '../support/core-harness.ts'

/**
 * Tests whether unusual config values are stored or rejected. Each case was checked against Apache Kafka 4.3.1. Where
 * Gregor differs on purpose, a comment gives the reason.
 */
const { INVALID_CONFIG, INVALID_REQUEST } = ErrorCode
const { topic: TOPIC, broker: BROKER, clientMetrics: METRICS, group: GROUP } = ConfigResourceType
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3]

/** A string is the stored value, a number is an error code, and undefined means that nothing is set. */
type Fate = string | number | undefined

const topicValues: readonly [key: string, typed: string | null, fate: Fate][] = [
  ['retention.ms', '5 ', '5'],
  ['retention.ms', ' +05', '5'],
  ['retention.ms', '5.0', INVALID_CONFIG],
  ['retention.ms', '', INVALID_CONFIG],
  ['retention.ms', null, INVALID_CONFIG],
  ['retention.ms', '9007199254740993', '9007199254740993'],
  ['retention.ms', '9223372036854775807', '9223372036854775807'],
  ['retention.ms', '9223372036854775808', INVALID_CONFIG],
  ['retention.bytes', '-2', '-2'],
  ['max.message.bytes', '2147483648', INVALID_CONFIG],
  ['min.insync.replicas', '0', INVALID_CONFIG],
  ['segment.ms', '0', INVALID_CONFIG],
  ['preallocate', 'TRUE', 'true'],
  ['preallocate', 'yes', INVALID_CONFIG],
  ['cleanup.policy', 'compact, delete', 'compact,delete'],
  ['cleanup.policy', 'compact,compact', 'compact'],
  ['cleanup.policy', '', ''],
  ['cleanup.policy', 'delete,', INVALID_CONFIG],
  ['cleanup.policy', 'Compact', INVALID_CONFIG],
  ['compression.type', ' gzip ', 'gzip'],
  ['compression.type', 'GZIP', INVALID_CONFIG],
  ['compression.gzip.level', '0', INVALID_CONFIG],
  ['compression.gzip.level', '-1', '-1'],
  ['message.timestamp.type', 'logappendtime', INVALID_CONFIG],
  ['min.cleanable.dirty.ratio', '1', '1.0'],
  ['min.cleanable.dirty.ratio', '.50', '0.5'],
  ['min.cleanable.dirty.ratio', '2', INVALID_CONFIG],
  // Kafka accepts NaN, and then uses it in every comparison.
  ['min.cleanable.dirty.ratio', 'NaN', INVALID_CONFIG],
  // Kafka requires at least 1 MiB, but small segments are useful in tests.
  ['segment.bytes', '1000', '1000'],
  ['nonsense', '1', INVALID_CONFIG],
  ['', '1', INVALID_CONFIG],
  ['remote.storage.enable', 'FALSE', 'false'],
  ['remote.storage.enable', 'true', INVALID_CONFIG],
  ['remote.storage.enable', null, INVALID_CONFIG],
  ['remote.log.copy.disable', 'false', 'false'],
  ['remote.log.delete.on.disable', 'false', 'false'],
  ['local.retention.ms', '-2', '-2'],
  ['local.retention.ms', '', INVALID_CONFIG],
  // Kafka accepts this config even if tiered storage is disabled, in which case it has no effect.
  ['local.retention.ms', '5', '5'],
  ['local.retention.bytes', '-2', '-2'],
  ['leader.replication.throttled.replicas', '', ''],
  ['leader.replication.throttled.replicas', '*', '*'],
  ['leader.replication.throttled.replicas', '0:1, 1:2', '0:1,1:2'],
  ['leader.replication.throttled.replicas', '*,0:1', INVALID_CONFIG],
  ['leader.replication.throttled.replicas', '0:1:2', INVALID_CONFIG],
  ['follower.replication.throttled.replicas', '', ''],
  ['follower.replication.throttled.replicas', 'none', INVALID_CONFIG],
  ['follower.replication.throttled.replicas', null, INVALID_CONFIG],
  // Available since Kafka 4.4.
  ['errors.deadletterqueue.group.enable', 'false', 'false'],
  ['max.decompressed.message.bytes', '2147483639', '2147483639'],
  ['remote.copy.lag.ms', '0', '0'],
  ['remote.copy.lag.bytes', '-1', '-1']
]

interface Change {
  readonly key: string
  readonly op?: number
  readonly value?: string | null
}

class Cluster extends CoreHarness {
  constructor() {
    super()
    this.up(1, 2)
    this.createTopic('t', [[1]])
  }

  /** Sets one config through every available API. All APIs must give the same result. */
  create(key: string, value: string | null): Fate {
    const topic = {
      name: 'new',
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [{ name: key, value }]
    }
    const request = { topics: [topic], timeoutMs: 1, validateOnly: false }
    const [result] = this.ask(createTopics(request)).topics
    return result!.errorCode || this.image.configOverrides(TOPIC, 'new').get(key)
  }

  change(resourceType: number, resourceName: string, ...changes: readonly Change[]): Fate {
    const configs = changes.map(({ key, op = SET, value = null }) => ({ name: key, configOperation: op, value }))
    const request = { resources: [{ resourceType, resourceName, configs }], validateOnly: false }
    const [result] = this.ask(incrementalAlterConfigs(request)).responses
    return result!.errorCode || this.image.configOverrides(resourceType, resourceName).get(changes[0]!.key)
  }

  replace(resourceType: number, resourceName: string, configs: Readonly<Record<string, string | null>>): Fate {
    const pairs = Object.entries(configs).map(([name, value]) => ({ name, value }))
    const request = { resources: [{ resourceType, resourceName, configs: pairs }], validateOnly: false }
    const [result] = this.ask(alterConfigs(request)).responses
    return result!.errorCode || [...this.image.configOverrides(resourceType, resourceName)].flat().join(' ')
  }
}

describe('unusual topic config values', () => {
  test.each(topicValues)('CreateTopics stores or rejects %s=%j as expected', (key, typed, fate) => {
    expect(new Cluster().create(key, typed)).toBe(fate)
  })

  test.each(topicValues)('IncrementalAlterConfigs stores or rejects %s=%j as expected', (key, typed, fate) => {
    const wanted = typed === null && fate === INVALID_CONFIG ? INVALID_REQUEST : fate
    expect(new Cluster().change(TOPIC, 't', { key, value: typed })).toBe(wanted)
  })

  test('a stored value is normalized on the next change', () => {
    const cluster = new Cluster()
    const stored = { type: 'config', resourceType: TOPIC, resourceName: 't', key: 'retention.ms', value: '7 ' } as const
    cluster.ask(() => ({ records: [stored], response: undefined }))
    cluster.change(TOPIC, 't', { key: 'segment.ms', value: '9' })
    expect(Object.fromEntries(cluster.image.configOverrides(TOPIC, 't'))).toEqual({
      'retention.ms': '7',
      'segment.ms': '9'
    })
  })
})

describe('config operations', () => {
  const policy = 'cleanup.policy'
  test('APPEND ignores duplicates, and SUBTRACT ignores missing elements', () => {
    const cluster = new Cluster()
    const after = [
      cluster.change(TOPIC, 't', { key: policy, op: APPEND, value: 'compact' }),
      cluster.change(TOPIC, 't', { key: policy, op: APPEND, value: ' delete, compact' }),
      cluster.change(TOPIC, 't', { key: policy, op: SUBTRACT, value: 'delete' }),
      cluster.change(TOPIC, 't', { key: policy, op: SUBTRACT, value: 'nope' }),
      cluster.change(TOPIC, 't', { key: policy, op: APPEND, value: 'nope' }),
      cluster.change(TOPIC, 't', { key: policy, op: DELETE })
    ]
    expect(after).toEqual(['delete,compact', 'delete,compact', 'compact', 'compact', INVALID_CONFIG, undefined])
  })

  test('a repeated or unknown key fails the whole request, unless the unknown key is being deleted', () => {
    const cluster = new Cluster()
    const set = { key: 'retention.ms', value: '1' }
    expect([
      cluster.change(TOPIC, 't', set, { ...set, value: '2' }),
      cluster.change(TOPIC, 't', set, { key: 'nonsense', value: '1' }),
      cluster.change(TOPIC, 't', { key: 'nonsense', op: DELETE }),
      cluster.image.configOverrides(TOPIC, 't').size
    ]).toEqual([INVALID_REQUEST, INVALID_CONFIG, undefined, 0])
  })

  test('AlterConfigs replaces all configs, rejects null, and validates before changing anything', () => {
    const cluster = new Cluster()
    expect([
      cluster.replace(TOPIC, 't', { 'retention.ms': '99', 'segment.ms': '5' }),
      cluster.replace(TOPIC, 't', { 'retention.ms': '100 ' }),
      cluster.replace(TOPIC, 't', { 'retention.ms': null }),
      cluster.replace(TOPIC, 't', { nonsense: '1' }),
      cluster.replace(TOPIC, 't', {})
    ]).toEqual(['retention.ms 99 segment.ms 5', 'retention.ms 100', INVALID_REQUEST, INVALID_CONFIG, ''])
  })

  test('the error for an invalid topic name differs from the error for a missing topic', () => {
    const cluster = new Cluster()
    const change = { key: 'retention.ms', value: '1' }
    expect(['nope', '', 'a b'].map((name) => cluster.change(TOPIC, name, change))).toEqual([
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      INVALID_REQUEST,
      ErrorCode.INVALID_TOPIC_EXCEPTION
    ])
  })
})

describe('unusual config values of other resources', () => {
  const rows: readonly [type: number, name: string, key: string, typed: string, fate: Fate][] = [
    [BROKER, '', 'log.retention.ms', '6 ', '6'],
    [BROKER, '1', 'log.retention.ms', 'x', INVALID_REQUEST],
    [BROKER, '1', 'log.retention.hours', '5', INVALID_REQUEST],
    [BROKER, '', 'auto.create.topics.enable', 'false', INVALID_REQUEST],
    [BROKER, '', 'min.insync.replicas', '2', '2'],
    [BROKER, '1', 'min.insync.replicas', '2', INVALID_CONFIG],
    [BROKER, '1', 'num.io.threads', '9', '9'],
    [BROKER, '1', 'unclean.leader.election.enable', 'TRUE', 'true'],
    [BROKER, '1', 'remote.log.reader.threads', '10', '10'],
    [BROKER, '1', 'remote.log.reader.threads', '11', '11'],
    // Kafka accepts this but ignores it.
    [BROKER, '1', 'nonsense', '5', INVALID_CONFIG],
    [GROUP, 'g', 'consumer.session.timeout.ms', '50000', '50000'],
    [GROUP, 'g', 'consumer.session.timeout.ms', '44999', INVALID_CONFIG],
    [GROUP, 'g', 'consumer.session.timeout.ms', '60001', INVALID_CONFIG],
    [GROUP, 'g', 'consumer.heartbeat.interval.ms', '1', INVALID_CONFIG],
    [GROUP, 'g', 'consumer.heartbeat.interval.ms', '15000', '15000'],
    [GROUP, 'g', 'consumer.session.timeout.ms', 'x', INVALID_CONFIG],
    [GROUP, 'g', 'share.auto.offset.reset', 'latest', 'latest'],
    [GROUP, 'g', 'nonsense', '1', INVALID_CONFIG],
    [GROUP, '', 'consumer.session.timeout.ms', '50000', INVALID_REQUEST],
    [METRICS, 'm', 'metrics', 'a, b,a', 'a,b'],
    [METRICS, 'm', 'metrics', '*', '*'],
    [METRICS, 'm', 'interval.ms', '100', '100'],
    [METRICS, 'm', 'interval.ms', '99', INVALID_REQUEST],
    [METRICS, 'm', 'interval.ms', '3600001', INVALID_REQUEST],
    [METRICS, 'm', 'interval.ms', 'x', INVALID_CONFIG],
    [METRICS, 'm', 'match', 'client_id=a.*, client_software_name=b', 'client_id=a.*,client_software_name=b'],
    [METRICS, 'm', 'match', 'foo=1', INVALID_CONFIG],
    [METRICS, 'm', 'match', 'client_id', INVALID_CONFIG],
    [METRICS, 'm', 'match', 'client_id=(', INVALID_CONFIG],
    [METRICS, 'm', 'match', 'client_id=a=b', INVALID_CONFIG],
    [METRICS, 'm', 'nonsense', '1', INVALID_REQUEST],
    [METRICS, '', 'interval.ms', '100', INVALID_REQUEST]
  ]
  test.each(rows)(
    'resource type %i with name %j stores or rejects %s=%j as expected',
    (type, name, key, value, fate) => {
      expect(new Cluster().change(type, name, { key, value })).toBe(fate)
    }
  )
})

test('the response warns about configs that are accepted but have no effect', () => {
  const cluster = new Cluster()
  const configs = [{ name: 'flush.ms', configOperation: SET, value: '5' }]
  const request = { resources: [{ resourceType: TOPIC, resourceName: 't', configs }], validateOnly: false }
  const answer = (): unknown => cluster.ask(incrementalAlterConfigs(request)).responses[0]
  expect(answer()).toMatchObject({ errorCode: 0, errorMessage: expect.stringMatching(/^flush\.ms: .*without effect/) })
  // The warning is not repeated, because the config is already set.
  expect(answer()).toMatchObject({ errorCode: 0, errorMessage: null })
})
