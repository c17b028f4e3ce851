import { setImmediate as settled } from 'node:timers/promises'
import { describe, expect, jest, test } from '@jest/globals'
import { err, ok, PartitionIndex, type TopicId } from '@gregor/base'
import { KafkaError, LoginError } from '@gregor/client'
import { type ConfigRecord, MetadataStore, kinds, type Link, type MirrorState } from '@gregor/metadata'
import { baseSequenceOf, buildRecordBatch, ErrorCode, type NewBatch } from '@gregor/protocol'
import type { AppendOutcome, Isolation } from '@gregor/replication'
import { Forwarder } from '../../src/forward/forwarder.ts'
import type { LinkPorts } from '../../src/ports.ts'
import type { PartitionReport } from '../../src/reports.ts'
import { ScriptedSource } from '../support/scripted-source.ts'

const topicId = 'orders-id' as TopicId
const link = {
  name: 'east',
  bootstrap: ['source:1'],
  sourceClusterId: 'source',
  forwardsWrites: true
} as unknown as Link
const idempotent = (baseSequence: number, producerId = 2 ** 32, producerEpoch = 0) => ({
  producerId,
  producerEpoch,
  baseSequence
})

function setUp() {
  const source = new ScriptedSource()
  const image = new MetadataStore()
  image.replay(1, [{ type: 'topic', topicId, name: 'orders' }])
  const broker = { leads: true, isolation: undefined as Isolation | undefined, postpone: jest.fn() }
  const forwarder = new Forwarder({
    ...source.ports,
    image,
    replicas: {
      ledLog: () => (broker.leads ? ok({}) : err(ErrorCode.NOT_LEADER_OR_FOLLOWER)),
      isolation: () => broker.isolation,
      postpone: broker.postpone,
      activeProducers: () => ({ producers: [{ producerId: 5, producerEpoch: 0 }] })
    }
  } as unknown as LinkPorts)
  const store = (record: ConfigRecord): void => {
    image.replay(image.appliedIndex + 1, [record])
    forwarder.apply()
  }
  const enter = (state: MirrorState) =>
    store(kinds.mirrors.record(topicId, { link: 'east', topicId, hasSourceId: true, state, sinceMs: 0 }))
  store(kinds.links.record('east', link))
  store(kinds.ambiguousProducerIdsEnd.record(1000))
  enter('copying')

  const connection = {}
  /** The result is updated in place when the forwarder has decided. */
  async function write(batch: Omit<NewBatch, 'records'> = {}, partition = 0, client = connection) {
    const records = buildRecordBatch({ ...batch, records: [{ timestamp: 1, key: null, value: Buffer.from('v') }] })
    const result: Partial<AppendOutcome> & { records: Buffer; isLocal?: boolean } = { records }
    const entries = [{ topicId, partition: PartitionIndex(partition), records }]
    void forwarder
      .forward({ client, entries, timeoutMs: 30_000 })
      .then(async ([outcome]) => Object.assign(result, (await outcome) ?? { isLocal: true }))
    await settled()
    return result
  }
  async function respond(index: number, errorCode: number, baseOffset?: number) {
    source.produces[index]!.respond(errorCode, baseOffset)
    await settled()
  }
  const sequences = () =>
    source.produces.map(({ request }) => baseSequenceOf(request.topicData[0]!.partitionData[0]!.records!))
  const inFlight = () =>
    forwarder.withWritesInFlight([{ topic: 'orders', partition: 0 } as PartitionReport])[0]!.forwardsInFlight
  return { source, broker, forwarder, enter, write, respond, sequences, inFlight }
}

describe('forwarding', () => {
  test("sends the batch unchanged to its leader at the source, and returns that leader's response", async () => {
    const { source, write, respond } = setUp()
    const result = await write({}, 1)
    const topicData = [{ name: 'orders', partitionData: [{ index: 1, records: result.records }] }]
    expect(source.produces).toMatchObject([{ broker: 2, request: { acks: -1, topicData } }])
    await respond(0, 0, 42)
    expect(result).toMatchObject({ errorCode: 0, baseOffset: 42, logAppendTimeMs: 7, logStartOffset: 3 })
  })

  test('keeps an unsent batch intact if the write is interrupted and its buffer is reused', async () => {
    const { source, broker, forwarder, write } = setUp()
    const result = await write()
    const original = Buffer.from(result.records)
    broker.leads = false
    forwarder.apply()
    await settled()
    expect(result.errorCode).toBeGreaterThan(0)
    result.records.fill(0xdb)
    expect(source.produces[0]!.request.topicData[0]!.partitionData[0]!.records).toEqual(original)
  })

  test('follows a new leader at the source', async () => {
    const { source, write, respond } = setUp()
    const result = await write()
    source.leaders = [2, 2]
    await respond(0, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(result).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderHint: undefined })
    await write()
    expect(source.produces.map(({ broker }) => broker)).toEqual([1, 2])
  })

  test('distinguishes a batch that was never sent from one that may have been appended, and reconnects', async () => {
    const { source, write } = setUp()
    source.dialError = new KafkaError('nothing listens at source:1')
    expect(await write()).toMatchObject({
      errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
      errorMessage: 'Link east cannot forward the batch to its source: nothing listens at source:1'
    })
    source.dialError = undefined
    const result = await write()
    source.produces[0]!.disconnect()
    await settled()
    expect(result.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
    await write()
    expect(source.produces).toHaveLength(2)
  })

  test('reads the client file again after the source has refused a login', async () => {
    const { source, write } = setUp()
    await write()
    const { dialSource } = source.ports
    source.dialError = new LoginError('the password has changed')
    await write({}, 1)
    source.dialError = undefined
    await write({}, 1)
    expect(dialSource).toHaveBeenCalledTimes(2)
    expect(source.produces.map(({ broker }) => broker)).toEqual([1, 2])
  })

  test('refuses a transactional batch', async () => {
    const { source, write } = setUp()
    expect(await write({ ...idempotent(0), transactional: true })).toMatchObject({
      errorCode: ErrorCode.POLICY_VIOLATION,
      errorMessage: expect.stringContaining('gregor link promote east')
    })
    expect(source.produces).toEqual([])
  })

  test('forwards nothing for a mirror that has stopped', async () => {
    const { enter, write } = setUp()
    enter('stopped')
    expect((await write()).isLocal).toBe(true)
  })

  test.each([{ leads: false }, { isolation: 'cut-off' }])(
    'does not acknowledge writes if the broker state changes to %j',
    async (fault) => {
      const { source, broker, write, respond } = setUp()
      const result = await write()
      Object.assign(broker, fault)
      await respond(0, 0, 42)
      expect(result.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
      expect((await write()).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
      expect(source.produces).toHaveLength(1)
    }
  )
})

describe('an idempotent producer', () => {
  test('can have several batches in flight once the source has accepted the first batch', async () => {
    const { write, respond, sequences } = setUp()
    for (const sequence of [0, 1, 2]) await write(idempotent(sequence))
    expect(sequences()).toEqual([0])
    await respond(0, 0, 0)
    expect(sequences()).toEqual([0, 1, 2])
  })

  test('cannot overtake its failed first batch, even on a new connection', async () => {
    const { broker, write, respond, sequences } = setUp()
    await write(idempotent(0))
    const second = await write(idempotent(1))
    await respond(0, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    const third = await write(idempotent(2), 0, {})
    expect([second.errorCode, third.errorCode]).toEqual([ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_ENOUGH_REPLICAS])
    expect(broker.postpone).toHaveBeenCalledTimes(3)
    for (const sequence of [0, 1]) await write(idempotent(sequence))
    await respond(1, 0, 0)
    expect(sequences()).toEqual([0, 0, 1])
  })

  test('can keep writing if it retried its first batch on another broker', async () => {
    const { source, write, respond, sequences } = setUp()
    await write(idempotent(0))
    await respond(0, ErrorCode.REQUEST_TIMED_OUT)
    source.time.advance(10_001)
    await write(idempotent(1))
    expect(sequences()).toEqual([0, 1])
  })

  test('is refused in every epoch if its id belongs to another producer at the source', async () => {
    const { source, write } = setUp()
    for (const batch of [idempotent(0, 5), idempotent(1, 5), idempotent(0, 5, 1)])
      expect((await write(batch)).errorMessage).toContain('Restart this producer')
    expect(source.produces).toEqual([])
  })

  test.each([
    ['continues its sequence', idempotent(9, 5)],
    ['has a new epoch', idempotent(0, 5, 1)],
    ['is new to the partition', idempotent(0, 6)]
  ])('may keep using its producer id from the source if it %s', async (_, batch) => {
    const { source, write } = setUp()
    await write(batch)
    expect(source.produces).toHaveLength(1)
  })
})

describe('a promotion', () => {
  test('tracks in-flight writes, and holds new writes until they can be appended locally', async () => {
    const { source, enter, write, respond, inFlight } = setUp()
    const first = await write()
    enter('promoting')
    const held = await write()
    expect(inFlight()).toBe(1)
    await respond(0, 0, 42)
    expect([first.baseOffset, inFlight()]).toEqual([42, 0])
    enter('closing')
    await settled()
    expect(Object.keys(held)).toEqual(['records'])
    enter('promoted')
    await settled()
    expect([held.isLocal, source.produces.length]).toEqual([true, 1])
  })

  test('forwards the held writes if it is abandoned', async () => {
    const { source, enter, write } = setUp()
    enter('promoting')
    await write()
    enter('copying')
    await settled()
    expect(source.produces).toHaveLength(1)
  })

  test('holds a write only until the write times out', async () => {
    const { source, enter, write } = setUp()
    enter('promoting')
    const held = await write()
    source.time.advance(30_000)
    await settled()
    expect(held.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
  })
})

test('after a failover, the forwarder stops waiting for the source and does not send queued batches', async () => {
  const { enter, write, respond, sequences } = setUp()
  const results = [await write(idempotent(0)), await write(idempotent(1))]
  enter('closing')
  await respond(0, 0, 42)
  expect(results.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.REQUEST_TIMED_OUT, ErrorCode.REQUEST_TIMED_OUT])
  expect(sequences()).toEqual([0])
})

test('stopping releases held writes and closes all connections', async () => {
  const { source, forwarder, enter, write } = setUp()
  await write()
  enter('promoting')
  const held = await write()
  await forwarder.stop()
  await settled()
  expect(held.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  expect(source.connections.filter(({ open }) => open)).toEqual([])
})
