// Uses Kafka's own readers and writers to check every storage format that Gregor shares with Apache Kafka.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { LeaderEpoch, Offset, ProducerEpoch, ProducerId, TimestampMs } from '@gregor/base'
import { groupRecordCodec, shareStateCodec, transactionRecordCodec } from '@gregor/coordinator'
import { buildRecordBatch } from '@gregor/protocol'
import * as checkpoints from '../../packages/broker/log/src/checkpoint.ts'
import { packAborted, unpackAborted } from '../../packages/broker/log/src/index/transaction-index.ts'
import {
  decodeProducerSnapshot,
  encodeProducerSnapshot
} from '../../packages/broker/log/src/producers/producer-snapshot.ts'
import { entryKeyOf } from '../../packages/apps/migrate/src/check/kafka-keys.ts'
import { MetadataReplay } from '../../packages/apps/migrate/src/kafka/replay.ts'
import { kafkaVersions } from '../support/java/java.ts'
import { type Fields, KafkaFormats, randomFields, type Schema, versionsOf } from '../support/java/kafka-formats.ts'
import { seededRandom } from '../support/seeded-random.ts'

const SAMPLES = 12
const timeoutMs = 300_000

interface Codec {
  decode(key: Buffer, value: Buffer | null): unknown
  encode(record: never): { readonly key: Buffer; readonly value: Buffer | null }
}

const coordinators: readonly { topic: string; prefix: string; codec: Codec; types: number }[] = [
  { topic: '__consumer_offsets', prefix: 'group', codec: groupRecordCodec, types: 21 },
  { topic: '__transaction_state', prefix: 'transaction', codec: transactionRecordCodec, types: 1 },
  { topic: '__share_group_state', prefix: 'share', codec: shareStateCodec, types: 2 }
]

/** Matches a cache record that only Kafka 4.0 writes. */
const ignoredTypes = /^ConsumerGroupPartitionMetadata/

/** Gregor ignores these fields when it reads them, and it never writes them. */
const droppedFields = new Set(['assignmentEpochs', 'assignmentTimestamp', 'nextProducerEpoch'])
const droppedStreamsFields = /DescriptionTopologyEpoch$/

function kept(schema: Schema, fields: Fields): Fields {
  // The members of a share group are always stable.
  const isDropped = (name: string): boolean =>
    schema.name.startsWith('Streams')
      ? droppedStreamsFields.test(name)
      : droppedFields.has(name) || (name === 'state' && schema.name.startsWith('ShareGroup'))
  // Kafka's JSON omits a tagged field that has its default value.
  const present = { ...fields, lastAssignmentConfigs: fields['lastAssignmentConfigs'] ?? undefined }
  const json = JSON.stringify(present, (name, value: unknown) =>
    isDropped(name) ? undefined : name === 'transactionPartitions' ? (value ?? []) : value
  )
  return JSON.parse(json) as Fields
}

/** In a streams group, each active task has one assignment epoch, and the tasks in other roles have none. */
function withTaskEpochs(fields: Fields): Fields {
  for (const [name, lists] of Object.entries(fields).filter(([key]) => key.includes('Tasks'))) {
    for (const list of (lists as Fields[]).filter((each) => 'assignmentEpochs' in each)) {
      const epochs = (list['partitions'] as number[]).map((partition) => partition + 1)
      list['assignmentEpochs'] = name.startsWith('active') ? epochs : undefined
    }
  }
  return fields
}

const prefixed = (prefix: number, bytes: Buffer): Buffer => Buffer.concat([Buffer.from([0, prefix]), bytes])

describe.each(kafkaVersions)('Kafka %s', (kafkaVersion) => {
  const random = seededRandom()
  let kafka: KafkaFormats
  beforeAll(() => void (kafka = new KafkaFormats(kafkaVersion)))
  afterAll(() => kafka.close())

  test.each(coordinators)(
    'can read its own $topic records, in every type and version, after Gregor has rewritten them',
    async ({ topic, prefix, codec, types }) => {
      const classOf = (name: string): string => `org.apache.kafka.coordinator.${prefix}.generated.${name}`
      const schemas = await kafka.schemas(classOf('CoordinatorRecordType'))
      const named = (name: string): Schema => schemas.find((schema) => schema.name === name)!

      async function roundTrip(schema: Schema, version: number): Promise<void> {
        const keySchema = named(schema.name.replace(/Value$/, 'Key'))
        const [keyFields, fields] = [
          randomFields(keySchema, 0, random),
          withTaskEpochs(randomFields(schema, version, random))
        ]
        const [keyBody, body] = await Promise.all([
          kafka.write(classOf(keySchema.name), 0, keyFields),
          kafka.write(classOf(schema.name), version, fields)
        ])
        const key = prefixed(schema.apiKey, keyBody)
        const record = codec.decode(key, prefixed(version, body))
        if (ignoredTypes.test(schema.name)) return expect(record).toBeUndefined()
        const written = codec.encode(record as never)
        // Gregor always writes offsets with the current key type instead of the legacy key type.
        const name = schema.name.replace(/^Legacy/, '')
        expect(written.key).toEqual(prefixed(named(name).apiKey, keyBody))
        const read = await kafka.read(classOf(name), written.value!.readInt16BE(), written.value!.subarray(2))
        expect({ name, version, ...read }).toMatchObject({ name, version, ...kept(schema, fields) })
        expect(codec.encode(codec.decode(key, null) as never).value).toBeNull()
        const owner = topic === '__share_group_state' ? Object.values(keyFields).join(':') : Object.values(keyFields)[0]
        expect([undefined, owner]).toContain(entryKeyOf(topic, key)?.owner)
      }

      const values = schemas.filter(({ name }) => name.endsWith('Value'))
      expect(values.filter(({ name }) => !ignoredTypes.test(name))).toHaveLength(types)
      const samples = values.flatMap((schema) => versionsOf(schema).map((version) => ({ schema, version })))
      await Promise.all(
        samples.flatMap(({ schema, version }) => Array.from({ length: SAMPLES }, () => roundTrip(schema, version)))
      )
    },
    timeoutMs
  )

  test(
    'Gregor can read every type and version of its metadata records',
    async () => {
      const classOf = (name: string): string => `org.apache.kafka.common.metadata.${name}`
      const schemas = await kafka.schemas(classOf('MetadataRecordType'))
      const unused = new Set(schemas.map(({ name }) => name))
      const newest = Math.max(...schemas.flatMap(versionsOf))
      for (let version = 0; version <= newest; version++) {
        const replay = new MetadataReplay()
        await checkMetadata(replay, async (shortName, fixed = {}) => {
          const schema = schemas.find(({ name }) => name === `${shortName}Record`)
          // Only Kafka 4.4 can unregister a controller.
          if (schema === undefined && shortName === 'UnregisterController') return {}
          unused.delete(schema!.name)
          const used = Math.min(version, versionsOf(schema!).at(-1)!)
          const fields = { ...randomFields(schema!, used, random), ...fixed }
          const value = await kafka.write(classOf(schema!.name), used, fields)
          replay.batch(buildRecordBatch({ records: [{ key: null, value, timestamp: 0 }] }), 0)
          return fields
        })
      }
      expect([...unused]).toEqual([])
    },
    timeoutMs
  )

  /** Makes Kafka read a file that Gregor wrote and then write the same contents back. */
  async function rewritten(kind: string, file: string | Uint8Array): Promise<{ read: string; file: Buffer }> {
    const [read, hex] = await kafka.call<string[]>('rewrite', kind, Buffer.from(file).toString('hex'))
    return { read: read!, file: Buffer.from(hex!, 'hex') }
  }
  const large = Offset(2 ** 40)

  test(
    "Kafka and Gregor can read each other's checkpoints",
    async () => {
      const offsets = new Map(Object.entries({ 'a-b.c-7': large, 'orders-0': Offset(0) }))
      const ofOffsets = await rewritten('offsets', checkpoints.formatOffsetCheckpoint(offsets))
      expect(ofOffsets.read).toMatch(/^#checksum-0=\d+ a-b.c-7=1099511627776 orders-0=0$/)
      // Kafka writes entries only for its own partitions, so its files never contain Gregor's checksum entry.
      const ofKafka = await rewritten('offsets', `0\n2\na-b.c 7 ${large}\norders 0 0\n`)
      expect(checkpoints.parseOffsetCheckpoint(String(ofKafka.file))).toEqual(offsets)

      const epochs = [0, 9].map((epoch) => ({ epoch: LeaderEpoch(epoch), startOffset: Offset(epoch * large) }))
      const ofEpochs = await rewritten('epochs', checkpoints.formatEpochCheckpoint(epochs))
      expect(ofEpochs.read).toMatch(/epoch=0, startOffset=0.*epoch=9, startOffset=9895604649984/)
      expect(checkpoints.parseEpochCheckpoint(String(ofEpochs.file))).toEqual(epochs)

      const topicId = 'HSd-btj-QLSEUFdwz1FYBQ'
      const ofTopic = await rewritten('topic id', checkpoints.formatPartitionMetadata(topicId))
      expect([ofTopic.read, checkpoints.parsePartitionMetadata(String(ofTopic.file))]).toEqual([topicId, topicId])

      const ofShutdown = await rewritten('clean shutdown', checkpoints.formatCleanShutdown(large))
      expect([Number(ofShutdown.read), checkpoints.parseCleanShutdown(String(ofShutdown.file))]).toEqual([large, large])
    },
    timeoutMs
  )

  test(
    "Kafka and Gregor can read each other's producer snapshots and transaction indexes",
    async () => {
      const timestampMs = TimestampMs(1_700_000_000_000)
      const batches = [10, 20].map((lastSequence) => ({
        lastSequence,
        lastOffset: Offset(large + lastSequence),
        offsetDelta: 4,
        timestampMs
      }))
      const producers = [batches, []].map((some, index) => ({
        producerId: ProducerId(large + index),
        producerEpoch: ProducerEpoch(3),
        coordinatorEpoch: 5,
        lastTimestampMs: timestampMs,
        transactionStartOffset: Offset(index === 0 ? 77 : -1),
        batches: some
      }))
      const snapshot = await rewritten('producers', encodeProducerSnapshot(producers))
      expect(snapshot.read).toMatch(/=1099511627776, producerEpoch=3, .*\[77], coordinatorEpoch=5, .*lastSeq=20/)
      expect(decodeProducerSnapshot(snapshot.file)).toEqual(
        producers.map((producer) => ({ ...producer, batches: producer.batches.slice(-1) }))
      )

      const aborted = [
        { producerId: ProducerId(1), firstOffset: Offset(2), lastOffset: large, lastStableOffset: Offset(4) }
      ]
      const index = await rewritten('aborted', packAborted(aborted))
      expect([index.read, unpackAborted(index.file)]).toEqual([`[1, 2, ${large}, 4]`, aborted])
    },
    timeoutMs
  )
})

/** `apply` makes Kafka write a record, and then replays that record. Unspecified fields get random values. */
async function checkMetadata(
  { image }: MetadataReplay,
  apply: (name: string, fixed?: Fields) => Promise<Fields>
): Promise<void> {
  const pick = (fields: Fields, names: Readonly<Record<string, string>>): Fields =>
    Object.fromEntries(
      Object.entries(names).flatMap(([ours, theirs]) => (fields[theirs] ? [[ours, fields[theirs]]] : []))
    )
  const same = (...names: string[]) => Object.fromEntries(names.map((name) => [name, name]))

  const endpoint = { name: 'SSL', host: 'h', port: 65_000 }
  const broker = await apply('RegisterBroker', { brokerId: 1, endPoints: [{ ...endpoint, securityProtocol: 1 }] })
  expect(image.brokers.get(1)).toMatchObject({
    ...pick(broker, { ...same('incarnationId', 'rack', 'fenced'), epoch: 'brokerEpoch' }),
    endpoints: [{ ...endpoint, securityProtocol: 'SSL' }],
    isShuttingDown: broker['inControlledShutdown'] ?? false
  })
  for (const [name, fixed, fenced] of [
    ['FenceBroker', { id: 1 }, true],
    ['BrokerRegistrationChange', { brokerId: 1, fenced: -1 }, false],
    ['BrokerRegistrationChange', { brokerId: 1, fenced: 1 }, true],
    ['UnfenceBroker', { id: 1 }, false]
  ] as const) {
    await apply(name, fixed)
    expect(image.brokers.get(1)!.fenced).toBe(fenced)
  }

  const { topicId, name } = await apply('Topic')
  const place = { topicId, partitionId: 0 }
  const partition = () => image.topics.get(topicId as string)!.partitions[0]!
  const lists = {
    ...same('replicas', 'isr', 'leader', 'lastKnownElr'),
    removing: 'removingReplicas',
    adding: 'addingReplicas',
    elr: 'eligibleLeaderReplicas'
  }
  const created = await apply('Partition', place)
  expect(partition()).toMatchObject(pick(created, { ...lists, ...same('leaderEpoch', 'partitionEpoch') }))
  const changed = await apply('PartitionChange', place)
  expect(partition()).toMatchObject({ ...pick(created, lists), ...pick(changed, lists) })
  await apply('ClearElr', { topicName: name })
  expect(partition().elr).toEqual([])

  const config = await apply('Config', { resourceType: 2, resourceName: name, value: 'v' })
  expect([...image.configs.values()]).toEqual([{ type: 2, name, values: new Map([[config['name'], 'v']]) }])
  const acl = await apply('AccessControlEntry')
  const aclFields = same('resourceType', 'resourceName', 'patternType', 'principal', 'host', 'operation')
  expect([...image.acls.values()]).toEqual([pick(acl, { ...aclFields, permission: 'permissionType' })])
  const user = await apply('UserScramCredential', { mechanism: 2 })
  const keys = ['salt', 'storedKey', 'serverKey'].map((key) => [key, Buffer.from(user[key] as string, 'base64')])
  expect([...image.credentials.values()]).toEqual([
    {
      user: user['name'],
      mechanism: 'SCRAM-SHA-512',
      credential: { ...Object.fromEntries(keys), iterations: user['iterations'] }
    }
  ])
  const token = await apply('DelegationToken')
  const times = { issuedMs: 'issueTimestamp', maxMs: 'maxTimestamp', expiryMs: 'expirationTimestamp' }
  expect([...image.tokens.values()]).toEqual([
    pick(token, { ...same('owner', 'requester', 'renewers'), ...times, id: 'tokenId' })
  ])
  const quota = await apply('ClientQuota', { entity: [{ entityType: 'user', entityName: null }], remove: false })
  expect([...image.quotas.values()]).toEqual([
    { entity: new Map([['user', null]]), key: quota['key'], limit: quota['value'] }
  ])
  const { nextProducerId } = await apply('ProducerIds')
  await apply('ZkMigrationState', { zkMigrationState: 1 })
  expect(image).toMatchObject({ nextProducerId, isLeavingZooKeeper: true })

  await apply('BeginTransaction')
  await apply('FeatureLevel')
  await apply('AbortTransaction')
  await apply('BeginTransaction')
  const feature = await apply('FeatureLevel')
  await apply('EndTransaction')
  expect([...image.features]).toEqual([[feature['name'], feature['featureLevel']]])

  await Promise.all([
    ...['NoOp', 'RegisterController', 'UnregisterController'].map((ignored) => apply(ignored)),
    apply('UnregisterBroker', { brokerId: 1 }),
    apply('RemoveTopic', { topicId }),
    apply('RemoveAccessControlEntry', { id: acl['id'] }),
    apply('RemoveUserScramCredential', { name: user['name'], mechanism: 2 }),
    apply('RemoveDelegationToken', { tokenId: token['tokenId'] }),
    apply('ClientQuota', { ...quota, remove: true })
  ])
  const { brokers, topics, configs, acls, credentials, tokens, quotas } = image
  expect([brokers, topics, configs, acls, credentials, tokens, quotas].flatMap((map) => [...map.keys()])).toEqual([])
}
