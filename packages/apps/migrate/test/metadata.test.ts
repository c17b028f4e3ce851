import { BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { aclVersion, allQuotas, features, finalizedLevel } from '@gregor/metadata'
import { describe, expect, test } from '@jest/globals'
import { Host } from './support/host.ts'
import { clusterId } from './support/kafka-directory.ts'
import * as kafka from './support/kafka-records.ts'

const host = new Host()
const [TOPIC, BROKER, METRICS, GROUP] = [2, 4, 16, 32]

async function imported(...records: Buffer[]) {
  await host.kafka(records)
  const { notes } = await host.migrate({ broker: { explicit: new Map([['gregor.balance.enable', 'true']]) } })
  return { image: await host.imported(), notes }
}

async function refusal(...records: Buffer[]): Promise<string> {
  await host.kafka(records)
  return host.refusal()
}

/** Returns the imported partition state of a topic that has no replica on this host. */
async function stateAfter(...records: Buffer[]): Promise<string> {
  const { image } = await imported(kafka.topic('t'), ...records)
  const { leader, isr, elr, lastKnownElr, leaderEpoch, partitionEpoch } = image.topicByName('t')!.partitions[0]!
  expect({ leader, isr }).toEqual({ leader: -1, isr: [] })
  return `waits for ${elr.join()} of ${lastKnownElr.join()}, epochs ${leaderEpoch} ${partitionEpoch}`
}

describe("Kafka's metadata", () => {
  test('is imported with its ids unchanged, so that no producer id is reused', async () => {
    const { image } = await imported(
      kafka.topic('t'),
      kafka.partition('t', [3, 2]),
      kafka.producerIds(1000),
      kafka.producerIds(7000)
    )
    expect(image).toMatchObject({ clusterId, nextProducerId: 7000 })
    expect(image.topicByName('t')).toMatchObject({ id: kafka.topicIdOf('t'), partitions: [{ replicas: [3, 2] }] })
    expect(image.brokers.get(BrokerId(2))).toMatchObject({ rack: 'rack-2', fenced: true })
  })

  test('is read from the newest snapshot and the log after it', async () => {
    const snapshot = [
      kafka.broker(1),
      kafka.topic('old'),
      kafka.topic('kept'),
      kafka.config(TOPIC, 'old', 'retention.ms', '1')
    ]
    await host.kafka([], { snapshot, metadata: [kafka.removeTopic('old'), kafka.topic('new')] })
    await host.migrate()
    const image = await host.imported()
    expect([...image.topics.values()].map(({ name }) => name)).toEqual(['kept', 'new'])
    expect(image.configOverrides(TOPIC, 'old').size).toBe(0)
  })

  test('includes a metadata transaction only if the transaction has ended', async () => {
    const [begin, end, abort] = [23, 24, 25].map((key) => kafka.record(key, 0)) as [Buffer, Buffer, Buffer]
    const { image } = await imported(
      begin,
      kafka.topic('a'),
      end,
      begin,
      kafka.topic('b'),
      abort,
      kafka.topic('c'),
      begin,
      kafka.topic('d')
    )
    expect([...image.topics.values()].map(({ name }) => name)).toEqual(['a', 'c'])
  })

  test('includes ACLs, users, quotas and tokens, unless they were removed', async () => {
    const acls = [kafka.acl('alice'), kafka.acl('bob'), kafka.removeAcl('bob')]
    const quotas = [kafka.quota(null, 5), kafka.quota('bob', 6), kafka.quota('bob', undefined)]
    const { image } = await imported(...acls, ...quotas, kafka.credential('alice'), kafka.token('id'))
    expect([...image.acls.values()]).toMatchObject([{ principal: 'User:alice', resourceName: 'orders', permission: 3 }])
    expect([...allQuotas(image)]).toEqual([
      { entity: new Map([['user', null]]), limits: new Map([['producer_byte_rate', 5]]) }
    ])
    expect(String(image.scramCredentials.get('alice', 'SCRAM-SHA-256')?.serverKey)).toBe('server')
    expect(image.scramSecret.get()).toHaveLength(32)
    expect(image.delegationTokens.values()).toMatchObject([
      { id: 'id', renewers: ['User:renewer'], issuedMs: 1, expiryMs: 2, maxMs: 3 }
    ])
  })

  test('keeps the feature levels that clients depend on', async () => {
    const { image } = await imported(
      kafka.feature('metadata.version', 21),
      kafka.feature('share.version', 1),
      kafka.feature('streams.version', 1)
    )
    const levels = Object.fromEntries(features.map((feature) => [feature.name, finalizedLevel(image, feature)]))
    expect(levels).toMatchObject({
      'share.version': 1,
      'streams.version': 1,
      'transaction.version': 0,
      'gregor.version': 1,
      'metadata.version': 30
    })
  })

  test.each([
    [
      'a newer metadata.version',
      kafka.feature('metadata.version', 34),
      'metadata.version 34, which is newer than Kafka 4.4'
    ],
    ['an unknown feature', kafka.feature('magic.version', 1), 'magic.version 1'],
    ['an unknown record', kafka.record(77, 0), 'type 77, version 0, which is newer'],
    ['a newer record version', kafka.record(2, 1), 'type 2, version 1'],
    ['a truncated record', kafka.record(2, 0), 'has a record that cannot be read'],
    [
      'an unfinished ZooKeeper migration',
      kafka.record(21, 0, (writer) => writer.int8(1)),
      'still depends on ZooKeeper'
    ],
    ['an ACL with an invalid address range', kafka.acl('eve', '10.0.0.0/88'), 'ranges 10.0.0.0/88']
  ])('is rejected if it contains %s', async (_, record, reason) => {
    expect(await refusal(record)).toContain(reason)
  })
})

describe('an imported partition', () => {
  test('waits for its leader', async () => {
    expect(await stateAfter(kafka.partition('t', [2, 3], { leader: 3 }))).toBe('waits for 3 of 2,3, epochs 6 8')
  })

  test('waits for its last leader if the brokers stopped one at a time', async () => {
    const stops = [
      kafka.partitionChange('t', { isr: [3], leader: 3, elr: [2] }),
      kafka.partitionChange('t', { isr: [], leader: -1, elr: [2, 3] })
    ]
    expect(await stateAfter(kafka.partition('t', [2, 3]), ...stops)).toBe('waits for 3 of 2,3, epochs 7 10')
  })

  test('waits for the broker that a snapshot lists as the last known leader', async () => {
    expect(await stateAfter(kafka.partition('t', [2, 3], { isr: [], elr: [2, 3], lastKnownElr: [3] }))).toBe(
      'waits for 3 of 2,3, epochs 5 8'
    )
  })

  test('waits for the last ISR member if the metadata predates eligible leader replicas', async () => {
    expect(await stateAfter(kafka.partition('t', [2, 3], { isr: [3], leader: -1 }))).toBe(
      'waits for 3 of 3, epochs 5 8'
    )
  })

  test('does not wait for a replica that Kafka had removed from both the ISR and the ELR', async () => {
    const distrusted = kafka.partitionChange('t', { isr: [], leader: -1, elr: [3] })
    expect(await stateAfter(kafka.partition('t', [2, 3]), distrusted)).toBe('waits for 3 of 3, epochs 6 9')
  })

  test('does not treat replicas as eligible after Kafka has cleared the ELR', async () => {
    expect(await stateAfter(kafka.partition('t', [2, 3], { isr: [2], elr: [3] }), kafka.clearElr(''))).toBe(
      'waits for 2 of 2, epochs 6 9'
    )
  })
})

describe('the plan', () => {
  test('includes unfinished reassignments and the feature level that they need', async () => {
    const { image } = await imported(
      kafka.topic('t'),
      kafka.partition('t', [3, 2], { isr: [2], adding: [3], removing: [2] })
    )
    expect(image.reassignment(TopicId(kafka.topicIdOf('t')), PartitionIndex(0))).toEqual({ original: [2], target: [3] })
    expect(
      finalizedLevel(
        image,
        features.find(({ name }) => name === 'gregor.version')!
      )
    ).toBe(2)
  })

  test('lists offline brokers, lagging replicas and partitions that have no complete replica', async () => {
    const lagging = [
      kafka.topic('a'),
      kafka.partition('a', [2, 1], { isr: [2] }),
      kafka.brokerChange(1, 'shutting down'),
      kafka.brokerChange(1, 'fenced')
    ]
    const { notes } = await imported(
      ...lagging,
      kafka.brokerChange(3, 'fenced'),
      kafka.topic('b'),
      kafka.partition('b', [3], { isr: [] })
    )
    expect(notes.split('\n').map((note) => note.split('.')[0])).toEqual([
      'Broker 3 was down before Kafka stopped',
      'No replica of b-0 is known to be complete',
      "This broker's replicas of a-0 were out of sync"
    ])
  })
})

describe('configs', () => {
  test('are migrated for topics, brokers, groups and client metrics', async () => {
    const set = [
      [TOPIC, 't', 'cleanup.policy', 'compact'],
      [BROKER, '', 'log.retention.ms', '-1'],
      [BROKER, '2', 'min.insync.replicas', '2'],
      [GROUP, 'g', 'consumer.session.timeout.ms', '50000'],
      [METRICS, 'm', 'interval.ms', '5000']
    ] as const
    const { image, notes } = await imported(
      kafka.topic('t'),
      ...set.map(([type, name, key, value]) => kafka.config(type, name, key, value))
    )
    for (const [type, name, key, value] of set)
      expect(image.configOverrides(type, name)).toEqual(new Map([[key, value]]))
    expect(notes).toBe('')
  })

  describe.each(['consumer', 'share', 'streams'])('for the heartbeats and sessions of a %s group', (kind) => {
    const [interval, timeout] = [`${kind}.heartbeat.interval.ms`, `${kind}.session.timeout.ms`]
    const values = {
      ...defaultBrokerConfig,
      [`group.${kind}.min.heartbeat.interval.ms`]: 1,
      [`group.${kind}.min.session.timeout.ms`]: 1
    }
    const configs = (intervalMs: string, timeoutMs: string) => [
      kafka.config(GROUP, 'g', interval, intervalMs),
      kafka.config(GROUP, 'g', timeout, timeoutMs)
    ]

    test("for a group's heartbeat interval and session timeout are migrated together, even if the timeout is below the broker's heartbeat interval", async () => {
      await host.kafka(configs('500', '2000'))
      await host.migrate({ values })
      expect(Object.fromEntries((await host.imported()).configOverrides(GROUP, 'g'))).toEqual({
        [interval]: '500',
        [timeout]: '2000'
      })
    })

    test('block the migration if the heartbeat interval is not below the session timeout', async () => {
      await host.kafka(configs('2000', '2000'))
      expect(await host.refusal({ values })).toContain(`${interval} (2000) must be below ${timeout} (2000)`)
    })
  })

  test("refer to Gregor's log directories instead of Kafka's", async () => {
    const { image } = await imported(
      kafka.config(BROKER, '1', 'cordoned.log.dirs', host.path('data')),
      kafka.config(BROKER, '2', 'cordoned.log.dirs', '/a, /b/')
    )
    expect(['1', '2'].map((id) => image.configOverrides(BROKER, id).get('cordoned.log.dirs'))).toEqual([
      host.path('data-gregor'),
      '/a-gregor,/a/__cluster_metadata-0.gregor-future,/b-gregor,/b/__cluster_metadata-0.gregor-future'
    ])
  })

  test('are skipped if Gregor does not know them, and one note lists their names without their values', async () => {
    const unknown = ['a', 'b', 'c', 'd'].map((name) => kafka.config(TOPIC, name, 'vendor.secret', 'hidden'))
    const { image, notes } = await imported(...unknown)
    expect(notes).toBe('The topic config vendor.secret of a, b, c and 1 more is not migrated: it is unknown to Gregor')
    expect(image.configOverrides(TOPIC, 'a').size).toBe(0)
  })

  test('that are invalid or enable tiered storage block the migration, and are all listed in a single report', async () => {
    const reasons = await refusal(
      kafka.config(TOPIC, 'a', 'remote.storage.enable', 'true'),
      kafka.config(TOPIC, 'b', 'retention.ms', '-7')
    )
    expect(reasons).toMatch(
      /remote\.storage\.enable of a is true: some records are in remote storage.*\n.*retention\.ms of b is not valid/
    )
  })
})

test('an ACL for an address range is imported, together with the feature level that it requires', async () => {
  const { image } = await imported(kafka.acl('eve', '10.0.0.0/8'))
  expect([...image.acls.values()]).toMatchObject([{ host: '10.0.0.0/8' }])
  expect(finalizedLevel(image, aclVersion)).toBe(1)
})

describe('the balancer', () => {
  const setting = async () => (await host.imported()).configOverrides(4, '').get('gregor.balance.enable')

  test('starts disabled, so that replicas stay where they were in Kafka', async () => {
    await host.kafka([])
    expect((await host.migrate()).notes).toContain('gregor configs set broker default gregor.balance.enable=true')
    expect(await setting()).toBe('false')
  })

  test('follows the config file if the file contains a balancer setting', async () => {
    await imported()
    expect(await setting()).toBeUndefined()
  })
})
