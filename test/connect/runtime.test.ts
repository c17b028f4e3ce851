import { appendFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs, { type Admin, type Kafka, type Message, type Producer } from 'kafkajs'
import { until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { fetchOffsets, kafkaClient, sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { ConnectClient } from './support/connect.ts'
import { killConnector } from './support/processes.ts'

const rounds = Number(process.env['CONNECT_ROUNDS'] ?? 1)
const tolerant = { 'errors.tolerance': 'all', 'errors.deadletterqueue.context.headers.enable': 'true' }

let root: string
let cluster: TestCluster
let connect: ConnectClient
let kafka: Kafka
let admin: Admin
let producer: Producer

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'gregor-runtime-'))
  cluster = await startTestCluster({ brokers: 1, settings: { 'connect.file.roots': root } })
  connect = new ConnectClient(cluster)
  kafka = kafkaClient(cluster.bootstrap)
  admin = kafka.admin()
  producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await Promise.all([admin.connect(), producer.connect()])
})

afterAll(async () => {
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await cluster.dispose()
  await rm(root, { recursive: true })
})

const createSource = (name: string, config: Record<string, string> = {}) =>
  connect.create(name, {
    'connector.class': 'FileStreamSource',
    file: name,
    topic: name,
    'value.converter': 'string',
    ...config
  })
const createSink = (name: string, config: Record<string, string>) =>
  connect.create(name, {
    'connector.class': 'FileStreamSink',
    file: name,
    'key.converter': 'string',
    'value.converter': 'string',
    ...config
  })
const send = (topic: string, values: readonly string[], partition = 0) =>
  sendByPartition(producer, { topic, messages: values.map((value): Message => ({ value, partition })) })
const linesOf = async (file: string) =>
  (await readFile(join(root, file), 'utf8').catch(() => '')).split('\n').slice(0, -1)
const untilLines = (file: string, count: number) =>
  until(`${file} has ${count} lines`, () => linesOf(file).then((lines) => (lines.length >= count ? lines : undefined)))
const valuesOf = async (topic: string, count: number) =>
  (await connect.untilRecords(topic, count)).map(({ value }) => value)
const traceOf = async (name: string) => (await connect.until(name, 'FAILED')).tasks[0]!.trace
const untilLag = (name: string, lag: number) => connect.until(name, ({ gregor }) => gregor.lag === lag)

describe('a source task', () => {
  test.concurrent('writes each record exactly once even if its process is killed', async () => {
    const lines: string[] = []
    const append = async (): Promise<void> => {
      const more = Array.from({ length: 10_000 }, (_, index) => `line ${lines.length + index}`)
      lines.push(...more)
      await appendFile(join(root, 'killed'), `${more.join('\n')}\n`)
    }
    const endOffset = async () => Number((await admin.fetchTopicOffsets('killed'))[0]!.high)
    await connect.createTopic('killed')
    await append()
    await createSource('killed', { 'batch.size': '100' })
    for (let kills = 0, before = 0; kills < 2 * rounds; kills++, before = await endOffset()) {
      await append()
      await until('the source writes', async () => (await endOffset()) > before + 1)
      await killConnector(cluster, 'killed')
    }
    expect(await valuesOf('killed', lines.length)).toEqual(lines)
    expect(await connect.ok('GET /connectors/killed/topics')).toEqual({ killed: { topics: ['killed'] } })
  })

  test.concurrent('creates its topic, and sends oversized and unreadable input to the dead letter topic', async () => {
    const large = 'x'.repeat(3000)
    await writeFile(join(root, 'mixed'), Buffer.from(`first\n${large}\n\xff\nlast\n`, 'latin1'))
    await createSource('mixed', {
      ...tolerant,
      'errors.deadletterqueue.topic.name': 'mixed-dead',
      'topic.creation.default.partitions': '3',
      'topic.creation.default.max.message.bytes': '2000'
    })
    expect(await valuesOf('mixed', 2)).toEqual(['first', 'last'])
    expect(await admin.fetchTopicOffsets('mixed')).toHaveLength(3)
    const letters = await connect.untilRecords('mixed-dead', 2)
    expect(letters).toHaveLength(2)
    expect(JSON.stringify(letters[0])).toMatch(/x{3000}.*KAFKA_PRODUCE.*topic mixed allows 2000/)
    expect(JSON.stringify(letters[1])).toMatch(/mixed, byte 3007.*TASK_POLL.*not valid UTF-8/)
  })

  test.concurrent('stops at bad input, but only counts and logs it if errors are tolerated and there is no dead letter topic', async () => {
    await writeFile(join(root, 'strict'), Buffer.from('first\n\xff\nlast\n', 'latin1'))
    await createSource('strict')
    expect(await traceOf('strict')).toContain('Cannot process strict, byte 6: The line is not valid UTF-8.')
    expect(await valuesOf('strict', 1)).toEqual(['first'])
    await connect.ok('PATCH /connectors/strict/config', { 'errors.tolerance': 'all' })
    expect(await valuesOf('strict', 2)).toEqual(['first', 'last'])
    await connect.until('strict', ({ gregor }) => gregor.details['skippedRecords'] === 1)
    const logged = () => cluster.output.filter(({ line }) => line.includes('skipped a record. Cannot process strict'))
    await until('the record is logged', () => logged().length > 0)
    expect(logged()).toHaveLength(1)
  })
})

describe('a sink task', () => {
  test.concurrent('reads committed records from new topics and partitions, and commits offsets to the group connect-NAME', async () => {
    await connect.createTopic('grow-a')
    const transactional = kafka.producer({ transactionalId: 'aborting', idempotent: true, maxInFlightRequests: 1 })
    await transactional.connect()
    const transaction = await transactional.transaction()
    await transaction.send({ topic: 'grow-a', messages: [{ value: 'aborted' }] })
    await transaction.abort()
    await transactional.disconnect()
    await send('grow-a', ['a0'])
    await createSink('growing', { 'topics.regex': 'grow-.*' })
    await untilLines('growing', 1)
    await connect.createTopic('grow-b')
    await admin.createPartitions({ topicPartitions: [{ topic: 'grow-b', count: 2 }] })
    await send('grow-b', ['b1'], 1)
    expect(await untilLines('growing', 2)).toEqual(['a0', 'b1'])
    await untilLag('growing', 0)
    const [committed] = await fetchOffsets(admin, 'connect-growing', ['grow-a'])
    expect(committed!.partitions).toMatchObject([{ partition: 0, offset: '3' }])
  })

  test.concurrent('is fenced when tasks.max no longer includes it', async () => {
    const epochOfSecond = async () => {
      const { json } = await http(`${urlOf(cluster, 1)}/admin/v1/transactions/__job.shrinking.1`)
      return (json as { producerEpoch?: number }).producerEpoch
    }
    await createSink('shrinking', { topics: 'absent', 'tasks.max': '2' })
    await until('the second task has started', async () => (await epochOfSecond()) !== undefined)
    // Stop the connector first, because a running task could bump its own epoch.
    await connect.ok('PUT /connectors/shrinking/stop')
    const before = await epochOfSecond()
    await connect.ok('PATCH /connectors/shrinking/config', { 'tasks.max': '1' })
    expect(await epochOfSecond()).toBeGreaterThan(before!)
  })

  test.concurrent('reports the offset of a bad record, and sends the record to the dead letter topic once error tolerance is enabled', async () => {
    await connect.createTopic('orders')
    await send('orders', ['1', '{oops', '3'])
    await createSink('picky', {
      topics: 'orders',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'false'
    })
    expect(await traceOf('picky')).toContain('Cannot process the record at offset 1 of topic orders, partition 0')
    await connect.ok('PATCH /connectors/picky/config', {
      ...tolerant,
      'errors.deadletterqueue.topic.name': 'orders-dead'
    })
    expect(await untilLines('picky', 2)).toEqual(['1', '3'])
    const letters = await connect.read('orders-dead')
    expect(letters).toMatchObject([{ value: '{oops' }])
    expect(JSON.stringify(letters[0]!.headers)).toMatch(
      /__connect.errors.topic.*orders.*__connect.errors.offset.*1.*picky.*VALUE_CONVERTER/
    )
  })

  test.concurrent('does not advance past a bad record whose dead letter cannot be written', async () => {
    await connect.createTopic('unlucky')
    await admin.createTopics({
      topics: [{ topic: 'tiny-dead', configEntries: [{ name: 'max.message.bytes', value: '200' }] }]
    })
    await send('unlucky', ['{oops', '2'])
    await createSink('unlucky', {
      topics: 'unlucky',
      'value.converter': 'json',
      ...tolerant,
      'errors.deadletterqueue.topic.name': 'tiny-dead'
    })
    expect(await traceOf('unlucky')).toMatch(
      /offset 0 of topic unlucky, partition 0 cannot be written.*max.message.bytes/
    )
    const { gregor } = await connect.until('unlucky', (status) => status.gregor.lag !== null)
    expect([gregor.lag, await linesOf('unlucky')]).toEqual([2, []])
    await connect.ok('DELETE /connectors/unlucky')
  })

  test.concurrent('retries during an outage without writing dead letters, and stops if unread records expire', async () => {
    await Promise.all([connect.createTopic('events'), mkdir(join(root, 'target'))])
    await createSink('patient', {
      topics: 'events',
      file: 'target/out',
      ...tolerant,
      'errors.deadletterqueue.topic.name': 'events-dead'
    })
    await untilLag('patient', 0)
    await rm(join(root, 'target'), { recursive: true })
    await send('events', ['kept'])
    expect(await traceOf('patient')).toContain('ENOENT')
    await mkdir(join(root, 'target'))
    expect(await untilLines('target/out', 1)).toEqual(['kept'])
    expect(await connect.read('events-dead')).toEqual([])

    await untilLag('patient', 0)
    await connect.ok('PUT /connectors/patient/pause')
    await send('events', ['lost', 'lost', 'next'])
    expect((await http(`${urlOf(cluster, 1)}/admin/v1/topics/events/trim`, { json: { before: 3 } })).status).toBe(200)
    await connect.ok('PUT /connectors/patient/resume')
    expect(await traceOf('patient')).toContain('Offsets 1 to 2 of topic events, partition 0 were deleted')
  })

  test.concurrent('reads a deleted and recreated topic from the beginning, even with auto.offset.reset=latest', async () => {
    await connect.createTopic('again')
    // A shared kafkajs client would create the deleted topic when it refreshes its metadata.
    await connect.write('again', 'skipped')
    await createSink('recreated', { topics: 'again', 'consumer.override.auto.offset.reset': 'latest' })
    await untilLag('recreated', 0)
    await connect.write('again', 'old')
    await untilLines('recreated', 1)
    await untilLag('recreated', 0)
    await withAdmin(kafka, (own) => own.deleteTopics({ topics: ['again'] }))
    await connect.createTopic('again')
    for (const value of ['new 0', 'new 1', 'new 2']) await connect.write('again', value)
    expect(await untilLines('recreated', 4)).toEqual(['old', 'new 0', 'new 1', 'new 2'])
  })
})
