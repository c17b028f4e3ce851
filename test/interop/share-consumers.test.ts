// Tests share groups (KIP-932) and Gregor's extensions with unmodified clients: KafkaShareConsumer and librdkafka.
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { Message } from 'kafkajs'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { compileJava, type KafkaVersion, kafkaVersions } from '../support/java/java.ts'
import { Queues, quickShareSettings } from '../support/clients/queues.ts'
import { run, runOk } from '../support/run.ts'
import { type Delivery, type ShareMember, ShareMembers, tries } from '../support/clients/share-members.ts'
import { until } from '../support/until.ts'

let cluster: TestCluster
let queues: Queues
const jvms = new Map<KafkaVersion, ShareMembers>()
beforeAll(async () => {
  await compileJava()
  cluster = await startTestCluster({ settings: { ...quickShareSettings, 'log.cleaner.backoff.ms': '200' } })
  for (const version of kafkaVersions) jvms.set(version, new ShareMembers(cluster.bootstrap, version))
  queues = new Queues(cluster.bootstrap)
  await queues.connect()
})
afterAll(async () => {
  await Promise.all([...jvms.values()].map((jvm) => jvm.kill()))
  await queues?.disconnect()
  await cluster?.dispose()
})

interface QueueOptions {
  readonly group?: Record<string, string>
  readonly topic?: Record<string, string>
  readonly partitions?: number
}

let made = 0

/** Creates a topic and a share group with the same name. */
async function newQueue(version: KafkaVersion, { group, topic, partitions }: QueueOptions = {}) {
  const name = `queue-${made++}`
  await Promise.all([queues.createTopic(name, topic, partitions), queues.configureGroup(name, group)])
  const join = (config: object = {}, topics = [name]) => jvms.get(version)!.join(name, topics, config)
  const send = (...records: (string | Message)[]) => queues.send(name, ...records)
  /**
   * Returns the records that the group has not finished. To find them, the function sends a marker record and then
   * collects everything that a new member receives before the marker.
   */
  const left = async () => {
    await send('end')
    const records = await finish(await join(), has('end'))
    return tries(records.slice(0, -1))
  }
  return { name, join, send, left }
}

const has = (wanted: string) => (records: readonly Delivery[]) => records.some(({ value }) => value === wanted)
const atLeast = (count: number) => (records: readonly Delivery[]) => records.length >= count
const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index))
const values = (records: readonly Delivery[]): string[] => records.map(({ value }) => value)
const limitedTo = (records: number) => ({ 'share.acquire.mode': 'record_limit', 'max.poll.records': records })

/** Lets the member process records and then leave the group. */
async function finish(member: ShareMember, ...how: Parameters<ShareMember['work']>): Promise<Delivery[]> {
  const polls = await member.work(...how)
  await member.close()
  return polls.flat()
}

async function transact(topic: string, value: string, end: 'commit' | 'abort'): Promise<void> {
  const producer = queues.kafka.producer({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic, messages: [{ value }] })
  await transaction[end]()
  await producer.disconnect()
}

/** Returns the first records of a topic, formatted by `kcat -f`. */
async function kcat(topic: string, format: string, ...end: string[]): Promise<string[]> {
  const read = ['-b', cluster.bootstrap, '-C', '-q', '-t', topic, '-o', 'beginning', '-f', `${format}\\n`]
  return (await runOk('kcat', [...read, ...end])).stdout.trim().split('\n')
}

describe.each(kafkaVersions)('KafkaShareConsumer %s', (version) => {
  test.concurrent('implicitly accepts records on the next poll and calls its callback', async () => {
    const queue = await newQueue(version)
    await queue.send('a', 'b')
    const member = await queue.join({ 'share.acknowledgement.mode': 'implicit' })
    expect(tries(await member.take())).toEqual(['a#1', 'b#1'])
    await queue.send('c')
    expect(tries(await member.take())).toEqual(['c#1'])
    await member.close()
    expect(await member.outcomes()).toEqual({ 0: 'ok', 1: 'ok' })
    expect(await queue.left()).toEqual(['c#2'])
  })

  test.concurrent('accepts, releases and rejects records with commitSync and commitAsync', async () => {
    const queue = await newQueue(version)
    await queue.send('a', 'b', 'c', 'd')
    const member = await queue.join()
    await member.take()
    await member.acknowledge('ACCEPT', 'RELEASE', 'REJECT', 'RELEASE')
    expect(await member.commitSync()).toEqual(['ok'])
    expect(tries(await member.take())).toEqual(['b#2', 'd#2'])
    await member.acknowledge('ACCEPT', 'RELEASE')
    await member.commitAsync()
    await member.close()
    expect(await member.outcomes()).toEqual({ 0: 'ok', 1: 'ok', 2: 'ok', 3: 'ok' })
    expect(await queue.left()).toEqual(['d#3'])
  })

  test.concurrent('gets a whole batch by default, and part of a batch with record_limit', async () => {
    const queue = await newQueue(version)
    await queue.send(...numbers(8))
    const [exact, soft] = await Promise.all([queue.join(limitedTo(3)), queue.join({ 'max.poll.records': 3 })])
    expect(values(await exact.take())).toEqual(['0', '1', '2'])
    expect(values(await soft.take())).toEqual(['3', '4', '5', '6', '7'])
    await Promise.all([exact.close(), soft.close()])
  })

  test.concurrent('keeps a record by renewing its lock', async () => {
    const queue = await newQueue(version, { group: { 'share.record.lock.duration.ms': '50000' } })
    await queue.send('long', 'short')
    const member = await queue.join()
    await member.take()
    expect(await member.lockTimeoutMs()).toBe(50_000)
    await member.acknowledge('RENEW', 'ACCEPT')
    expect(await member.commitSync()).toEqual(['ok'])
    expect(tries(await member.take())).toEqual(['long#1'])
    // This time, the next poll sends the renewal in a ShareFetch request. The poll after that returns the record again.
    await member.acknowledge('RENEW')
    expect(tries(await finish(member, atLeast(1)))).toEqual(['long#1'])
    expect(await queue.left()).toEqual([])
  })

  test.concurrent('gets an error when it acknowledges a record whose lock has expired', async () => {
    const queue = await newQueue(version, { group: { 'share.record.lock.duration.ms': '1000' } })
    await queue.send('slow')
    const [first, second] = await Promise.all([queue.join(), queue.join()])
    await first.take()
    expect(await second.take()).toMatchObject([{ value: 'slow' }])
    await first.acknowledge('ACCEPT')
    expect(await first.commitSync()).toEqual(['InvalidRecordStateException'])
    await Promise.all([first.close(), second.close()])
  })

  test.concurrent('receives each released record five times, in batches that shrink as the delivery limit approaches', async () => {
    const queue = await newQueue(version)
    await queue.send(...numbers(4))
    const member = await queue.join()
    const polls = await member.work(atLeast(20), () => 'RELEASE')
    await member.close()
    expect(polls.map((poll) => values(poll).join('')).join(' ')).toBe('0123 0123 0123 01 0 1 23 2 3')
    expect(await queue.left()).toEqual([])
  })

  test.concurrent('keeps reading after a partition is reassigned, but is notified that it lost its locks', async () => {
    const topic = `moving-${version}`
    const on = (broker: number) => [{ partition: 0, replicas: [broker] }]
    await queues.admin.createTopics({ topics: [{ topic, replicaAssignment: on(1) }] })
    await Promise.all([queues.configureGroup(topic), queues.send(topic, 'held')])
    const member = await jvms.get(version)!.join(topic, [topic])
    await member.take()
    await queues.admin.alterPartitionReassignments({ topics: [{ topic, partitionAssignment: on(2) }] })
    const next = await jvms.get(version)!.join(topic, [topic])
    expect(values(await next.take())).toEqual(['held'])
    await next.close()
    await member.acknowledge('ACCEPT')
    expect(await member.commitSync()).not.toEqual(['ok'])
    expect(values(await finish(member, has('held')))).toEqual(['held'])
  })

  test.concurrent('shares two partitions with two other members without processing any record twice', async () => {
    const queue = await newQueue(version, { partitions: 2 })
    const members = await Promise.all([1, 2, 3].map(() => queue.join(limitedTo(10))))
    await queue.send(...numbers(200).map((value) => ({ value, partition: Number(value) % 2 })))
    // No member acknowledges anything until all three members are holding records. This proves that two members read
    // the same partition.
    const held = await Promise.all(members.map((member) => member.take()))
    const done = held.flat()
    const accept = (record: Delivery) => (done.push(record), 'ACCEPT' as const)
    await Promise.all(
      members.map(async (member, index) => {
        await member.acknowledge(...held[index]!.map(() => 'ACCEPT' as const))
        await finish(member, () => done.length >= 200, accept)
      })
    )
    expect(values(done).toSorted()).toEqual(numbers(200).toSorted())
  })

  test.concurrent.each([
    ['read_uncommitted', ['committed', 'aborted', 'plain']],
    ['read_committed', ['committed', 'plain']]
  ])('reads transactions with %s', async (level, expected) => {
    const queue = await newQueue(version, { group: { 'share.isolation.level': level } })
    await transact(queue.name, 'committed', 'commit')
    await transact(queue.name, 'aborted', 'abort')
    await queue.send('plain')
    expect(values(await finish(await queue.join(), has('plain')))).toEqual(expected)
    expect(await queue.left()).toEqual([])
  })
})

describe('KafkaShareConsumer with various log contents', () => {
  test.concurrent.each(['gzip', 'snappy', 'lz4', 'zstd'])(
    'reads a batch in several parts when it is compressed with %s',
    async (codec) => {
      const queue = await newQueue('4.4', { topic: { 'compression.type': codec } })
      await queue.send(...numbers(5))
      const member = await queue.join(limitedTo(2))
      expect((await member.work(atLeast(5))).map(values)).toEqual([['0', '1'], ['2', '3'], ['4']])
      await member.close()
    }
  )

  test.concurrent('skips the gaps left by compaction', async () => {
    const topic = { 'cleanup.policy': 'compact', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0' }
    const queue = await newQueue('4.4', { topic })
    const send = (...records: string[]) => queue.send(...records.map((value) => ({ key: value[0]!, value })))
    await send('a1', 'b1', 'c1', 'd1')
    await send('a2')
    await send('a3', 'c2')
    const isCompacted = async () => {
      await send('z')
      return !(await kcat(queue.name, '%s', '-e')).some((value) => ['a1', 'a2', 'c1'].includes(value))
    }
    await until('the log is compacted', isCompacted, 60_000)
    const records = await finish(await queue.join(limitedTo(2)), has('z'))
    expect(tries(records).slice(0, 4)).toEqual(['b1#1', 'd1#1', 'a3#1', 'c2#1'])
  })

  test.concurrent('starts at a timestamp or at the end of the log', async () => {
    const queue = await newQueue('4.4', { group: { 'share.auto.offset.reset': 'by_duration:PT1H' } })
    await queue.send({ value: 'old', timestamp: String(Date.now() - 7_200_000) })
    await queue.send('recent')
    expect(await queue.left()).toEqual(['recent#1'])

    const latecomer = await jvms.get('4.4')!.join('unconfigured', [queue.name])
    let records: Delivery[] = []
    const gets = async () => (await queue.send('new'), (records = await latecomer.poll()).length > 0)
    await until('a new group gets records', gets, 60_000)
    expect(records[0]!.value).toBe('new')
    await latecomer.close()
  })

  test.concurrent('picks up a topic that is created after it subscribes, as well as partitions that are added later', async () => {
    await queues.configureGroup('early')
    const member = await jvms.get('4.4')!.join('early', ['late'], { 'allow.auto.create.topics': false })
    expect(await member.poll()).toEqual([])
    await queues.createTopic('late')
    await queues.send('late', 'first')
    await member.work(has('first'))
    await queues.admin.createPartitions({ topicPartitions: [{ topic: 'late', count: 2 }] })
    // kcat fails immediately if a broker does not know the partition yet.
    const produce = ['-b', cluster.bootstrap, '-P', '-t', 'late', '-p', '1']
    await until('kcat has written', async () => (await run('kcat', produce, { input: 'second' })).code === 0)
    expect(await finish(member, has('second'))).toMatchObject([{ partition: 1 }])
  })

  test.concurrent('keeps working if records are deleted while it holds their locks', async () => {
    const queue = await newQueue('4.4')
    await queue.send('a', 'b', 'c')
    const member = await queue.join()
    await member.take()
    // kafkajs can delete records only after it has fetched the topic's offsets.
    await queues.admin.fetchTopicOffsets(queue.name)
    await queues.admin.deleteTopicRecords({ topic: queue.name, partitions: [{ partition: 0, offset: '2' }] })
    await member.acknowledge('ACCEPT', 'RELEASE', 'RELEASE')
    await member.close()
    expect(await queue.left()).toEqual(['c#2'])
  })
})

describe('an unmodified KafkaShareConsumer', () => {
  const release = (value: string) => (record: Delivery) =>
    record.value === value && record.deliveryCount === 1 ? 'RELEASE' : 'ACCEPT'

  test.concurrent.each([
    ['4.3', 'batch_optimized'],
    ['4.4', 'record_limit']
  ] as const)('gets the records of a key one at a time and in order (%s, %s)', async (version, mode) => {
    const queue = await newQueue(version, { group: { 'share.ordering': 'key' }, topic: { 'compression.type': 'lz4' } })
    await queue.send(...['a1', 'a2', 'b1', 'a3', 'b2', 'c1'].map((value) => ({ key: value[0]!, value })))
    const member = await queue.join({ 'share.acquire.mode': mode })
    const polls = await member.work(has('a3'), release('a1'))
    await member.close()
    expect(tries(polls[0]!)).toEqual(['a1#1', 'b1#1', 'c1#1'])
    const ofKey = (key: string) =>
      polls.map((poll) =>
        tries(poll)
          .filter((name) => name.startsWith(key))
          .join()
      )
    expect(ofKey('a').filter(Boolean)).toEqual(['a1#1', 'a1#2', 'a2#1', 'a3#1'])
    expect(ofKey('b').filter(Boolean)).toEqual(['b1#1', 'b2#1'])
  })

  test.concurrent('gets a released record again once the backoff has passed', async () => {
    const group = { 'share.release.backoff.mode': 'fixed', 'share.release.backoff.ms': '2000' }
    const queue = await newQueue('4.3', { group })
    await queue.send('again')
    const [first, second] = await finish(await queue.join(), atLeast(2), release('again'))
    expect(second).toMatchObject({ value: 'again', deliveryCount: 2 })
    // The backoff has 20% jitter.
    expect(second!.polledMs - first!.polledMs).toBeGreaterThanOrEqual(1600)
  })

  test.concurrent('gets a delayed record at its deliver-at time and receives subsequent records in the meantime', async () => {
    const queue = await newQueue('4.3')
    const member = await queue.join()
    await queue.send('ready')
    await member.work(has('ready'))
    const at = (value: string, ms: number) => ({ value, headers: { 'deliver-at': String(ms) } })
    const dueMs = Date.now() + 1500
    await queue.send(at('tomorrow', dueMs + 86_400_000), at('soon', dueMs), 'now')
    const records = await finish(member, atLeast(2))
    expect(tries(records).toSorted()).toEqual(['now#1', 'soon#1'])
    expect(records.find(({ value }) => value === 'soon')!.polledMs).toBeGreaterThanOrEqual(dueMs)
  })

  test.concurrent('gets the records of an urgent topic first', async () => {
    const replicaAssignment = [{ partition: 0, replicas: [1, 2, 3] }]
    const topics = ['normal', 'urgent']
    await queues.admin.createTopics({ topics: topics.map((topic) => ({ topic, replicaAssignment })) })
    const queue = await newQueue('4.4', { group: { 'share.topic.priority': 'urgent,normal' } })
    const member = await queue.join(limitedTo(1), topics)
    // Once the member has received a record from each topic, both partitions must be assigned to it. The member does
    // not fetch again until it has acknowledged the last record.
    for (const topic of topics) await queues.send(topic, 'ready')
    await member.work(atLeast(2))
    await queues.send('urgent', 'kept')
    await member.take()
    for (const topic of topics) await queues.send(topic, ...numbers(20))
    await member.acknowledge('ACCEPT')
    const records = await finish(member, atLeast(20))
    // One response in ten starts with the lowest-priority topic. The member may also have prefetched one record.
    expect([1, 2, 3]).toContain(records.filter(({ topic }) => topic === 'normal').length)
  })

  test.concurrent('records are dead-lettered when they are rejected, reach the delivery limit or expire', async () => {
    await queues.createTopic('dlq.jobs', { 'errors.deadletterqueue.group.enable': 'true' })
    const queue = await newQueue('4.4', {
      group: {
        'share.delivery.count.limit': '2',
        'errors.deadletterqueue.topic.name': 'dlq.jobs',
        'errors.deadletterqueue.copy.record.enable': 'true'
      }
    })
    await queue.send({ key: 'k', value: 'bad', headers: { trace: '7' } }, 'poison', {
      value: 'stale',
      headers: { 'expires-at': '1000' }
    })
    const records = await finish(await queue.join(), atLeast(3), ({ value }) =>
      value === 'bad' ? 'REJECT' : 'RELEASE'
    )
    expect(tries(records)).toEqual(['bad#1', 'poison#1', 'poison#2'])
    const origin = (offset: number, count: number) =>
      Object.entries({
        topic: queue.name,
        partition: 0,
        offset,
        group: queue.name,
        'delivery.count': count,
        message: ''
      })
        .map(([name, value]) => `__dlq.errors.${name}=${value}`)
        .join()
    expect((await kcat('dlq.jobs', '%s %k %h', '-c', '3')).toSorted()).toEqual([
      `bad k trace=7,${origin(0, 1)}Offset rejected by client.`,
      `poison  ${origin(1, 2)}Offset delivery count exceeded the threshold.`,
      expect.stringContaining(`stale  expires-at=1000,${origin(2, 0)}`)
    ])
  })
})

test("librdkafka's share consumer accepts, releases and rejects records", async () => {
  const queue = await newQueue('4.4')
  await queue.send('accept', 'release', 'reject')
  const script = fileURLToPath(new URL('librdkafka/share_consumer.py', import.meta.url))
  const { stdout } = await runOk(process.env['GREGOR_PYTHON'] ?? 'python3', [script, cluster.bootstrap, queue.name])
  expect(JSON.parse(stdout)).toEqual({ tries: ['accept#1', 'release#1', 'reject#1', 'release#2'], errors: [] })
  expect(await queue.left()).toEqual([])
})

// This test runs last because it kills a broker.
test('after the leader dies, accepted records stay accepted and acquired records are redelivered', async () => {
  const topic = 'failover'
  await queues.admin.createTopics({ topics: [{ topic, replicaAssignment: [{ partition: 0, replicas: [2, 3, 1] }] }] })
  await queues.send(topic, 'accepted', 'released', 'held')
  const holdTheLast = async (version: KafkaVersion) => {
    await queues.configureGroup(version)
    const member = await jvms.get(version)!.join(version, [topic])
    await member.take()
    await member.acknowledge('ACCEPT', 'RELEASE')
    expect(await member.commitSync()).toEqual(['ok'])
    return member
  }
  const members = await Promise.all(kafkaVersions.map(holdTheLast))
  await killBroker(cluster, 2)
  for (const member of members) {
    await member.acknowledge('ACCEPT')
    expect(await member.commitSync()).not.toEqual(['ok'])
    // The broker saves the state only when a lock is released, so the delivery that was in progress is not counted.
    expect(tries(await finish(member, atLeast(2)))).toEqual(['released#2', 'held#1'])
  }
})
