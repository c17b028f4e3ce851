import { expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { CompressionCodec, ErrorCode, type KafkaRecord } from '@gregor/protocol'
import { Leader, type LeaderOptions } from './support/leader.ts'

const named = { 'errors.deadletterqueue.topic.name': 'dlq.jobs' }
const copying = { 'errors.deadletterqueue.copy.record.enable': true }
const enabled = { 'errors.deadletterqueue.group.enable': true }

function withDeadLetters(options: LeaderOptions = {}, topicConfigs = {}): Leader {
  const leader = new Leader({ ...options, configs: { ...named, ...options.configs } })
  leader.addTopic('dlq.jobs', { ...enabled, ...topicConfigs }, 2)
  return leader
}

async function rejectAll(leader: Leader): Promise<void> {
  const worker = leader.worker('rejecting')
  await worker.settle('reject', await worker.take({ maxRecords: 2000, batchSize: 2000 }))
  await leader.pass()
}

const headersOf = ({ headers }: KafkaRecord): string[] => headers.map(({ key, value }) => `${key}=${value?.toString()}`)
const fieldOf = (letter: KafkaRecord, name: string): string | undefined =>
  letter.headers.find(({ key }) => key === `__dlq.errors.${name}`)?.value?.toString()

test('errors.deadletterqueue.topic.name: if a record is rejected, expires or fails repeatedly, it is written to that topic along with the cause', async () => {
  const leader = withDeadLetters({ configs: { 'share.delivery.count.limit': 2 } })
  leader.produce([{ key: 'k' }, {}, { headers: { 'expires-at': 1 } }, {}])
  const worker = leader.worker()
  await worker.take()
  await worker.settle('reject', '0')
  await worker.settle('gap', '3')
  await worker.settle('release', '1')
  await worker.settle('release', await worker.take())
  await leader.pass()
  expect(
    leader.letters.map((letter) => ['offset', 'delivery.count', 'message'].map((name) => fieldOf(letter, name)))
  ).toEqual([
    ['2', '0', 'Offset expired before it was delivered.'],
    ['0', '1', 'Offset rejected by client.'],
    ['1', '2', 'Offset delivery count exceeded the threshold.']
  ])
  expect(leader.letters[1]).toMatchObject({ key: null, value: null, timestamp: leader.time.nowMs })
  expect(leader.states.of(leader.key).startOffset).toBe(4)
  expect(leader.metric('gregor_share_dead_letters_total workers jobs written')).toBe(3)
})

test('errors.deadletterqueue.copy.record.enable: a dead letter includes the original key, value and non-conflicting headers', async () => {
  const leader = withDeadLetters({ configs: copying })
  leader.produce([{ key: 'k', value: 'v', headers: { trace: 't', '__dlq.errors.offset': 'forged' } }], {
    compression: CompressionCodec.GZIP
  })
  await rejectAll(leader)
  expect(leader.letters).toMatchObject([{ key: Buffer.from('k'), value: Buffer.from('v') }])
  expect(headersOf(leader.letters[0]!)).toEqual([
    'trace=t',
    '__dlq.errors.topic=jobs',
    '__dlq.errors.partition=0',
    '__dlq.errors.offset=0',
    '__dlq.errors.group=workers',
    '__dlq.errors.delivery.count=1',
    '__dlq.errors.message=Offset rejected by client.'
  ])
})

test("a dead letter goes to the same partition number as its record, modulo the topic's partition count", async () => {
  const leader = withDeadLetters({ topics: { jobs: 4 } })
  for (const log of leader.logs.values()) leader.produce([{ headers: { 'expires-at': 1 } }], { log })
  await leader.worker().take()
  await leader.pass()
  expect(leader.letters.map((letter) => `${fieldOf(letter, 'partition')}→${letter.partition}`).sort()).toEqual([
    '0→0',
    '1→1',
    '2→0',
    '3→1'
  ])
})

test('kafka#22802: dead letters are batched up to the size limit, and an oversized dead letter omits the original record', async () => {
  const leader = withDeadLetters({ configs: copying }, { 'max.message.bytes': 2000 })
  leader.produce([800, 800, 1990, 800].map((bytes) => ({ value: 'x'.repeat(bytes) })))
  await rejectAll(leader)
  expect(leader.letters.map(({ value }) => value?.length)).toEqual([800, 800, undefined, 800])
})

test('thousands of dead letters arrive exactly once, in order, with their cause', async () => {
  const leader = withDeadLetters({ configs: copying })
  for (let batch = 0; batch < 2; batch++)
    leader.produce(Array.from({ length: 1000 }, () => ({ value: 'x'.repeat(300) })))
  await rejectAll(leader)
  expect(leader.letters.map((letter) => Number(fieldOf(letter, 'offset')))).toEqual(
    Array.from({ length: 2000 }, (_, offset) => offset)
  )
  expect(new Set(leader.letters.map((letter) => `${letter.value?.length} ${fieldOf(letter, 'message')}`))).toEqual(
    new Set(['300 Offset rejected by client.'])
  )
})

test('kafka#22502: while the dead-letter topic is unavailable, a dead letter does not block its key, and the next leader sends the dead letter', async () => {
  const leader = withDeadLetters({ configs: { 'share.ordering': 'key' } })
  leader.letterCode = ErrorCode.NOT_ENOUGH_REPLICAS
  leader.produce([{ key: 'a' }, { key: 'a' }])
  await rejectAll(leader)
  for (let attempt = 0; attempt < 20; attempt++) await leader.pass(2000)
  const worker = leader.worker()
  await worker.settle('accept', await worker.take())
  const problem = 'dead letters are on hold: dlq.jobs is not accepting writes: NOT_ENOUGH_REPLICAS'
  expect(leader.report()).toMatchObject({ startOffset: 0, record: { state: 'archiving', problem } })
  expect(leader.logger.lines).toEqual([problem])
  leader.log.changeLeader()
  leader.letterCode = ErrorCode.NONE
  expect(await worker.take()).toBe('')
  await leader.pass()
  expect(leader.letters.map((letter) => fieldOf(letter, 'message'))).toEqual(['Offset rejected by client.'])
  expect(leader.states.of(leader.key)).toMatchObject({ startOffset: 2, deliveryCompleteCount: 0 })
})

test("a dead letter is sent only after its record's Archiving state has been saved", async () => {
  const leader = withDeadLetters()
  leader.produce(1)
  const worker = leader.worker()
  await worker.take()
  leader.states.held = []
  void worker.settle('reject', '0')
  await leader.pass()
  expect(leader.letters).toHaveLength(0)
  leader.states.release()
  await leader.pass()
  expect(leader.letters).toHaveLength(1)
})

test.each([
  [
    'dlq.missing',
    'dlq.missing does not exist. Create it: gregor topics create dlq.missing --config errors.deadletterqueue.group.enable=true'
  ],
  ['dlq.closed', 'dlq.closed does not accept dead letters. Set its config errors.deadletterqueue.group.enable=true'],
  ['failed', `failed does not start with "dlq.". Change the group's errors.deadletterqueue.topic.name`]
])(
  'errors.deadletterqueue.group.enable: dead letters for %s are dropped and counted, and the problem is logged once',
  async (name, advice) => {
    const leader = new Leader({ configs: { 'errors.deadletterqueue.topic.name': name } })
    leader.addTopic('dlq.closed', {})
    leader.addTopic('failed', enabled)
    for (let round = 0; round < 2; round++) {
      leader.produce(2)
      await rejectAll(leader)
    }
    expect(leader.report().startOffset).toBe(4)
    expect(leader.logger.lines).toEqual([`dead letters are dropped: ${advice}`])
    expect(leader.metric('gregor_share_dead_letters_total workers jobs dropped')).toBe(4)
  }
)

test('errors.deadletterqueue.auto.create.topics.enable, errors.deadletterqueue.topic.name.prefix: a missing topic is created', async () => {
  const settings = {
    'errors.deadletterqueue.auto.create.topics.enable': true,
    'errors.deadletterqueue.topic.name.prefix': ''
  }
  const leader = new Leader({ configs: { 'errors.deadletterqueue.topic.name': 'failed' }, settings })
  leader.produce(1)
  await rejectAll(leader)
  expect(leader.letters).toHaveLength(1)
})

test('no dead letters are written if share.version is 1', async () => {
  const leader = withDeadLetters()
  leader.setLevel(1)
  leader.produce(1)
  await rejectAll(leader)
  expect([leader.letters.length, leader.report().startOffset]).toEqual([0, 1])
})

const dayMs = 86_400_000
const messagesOf = ({ letters }: Leader): string[] =>
  letters.map((letter) => `${fieldOf(letter, 'offset')} ${String(letter.value)}: ${fieldOf(letter, 'message')}`)

test.each(['deliver-at', 'expires-at'])(
  'a record with an unparsable %s becomes a dead letter and is never delivered',
  async (name) => {
    const texts = [
      'tomorrow',
      '',
      '-5',
      '2033-05-18T03:33:20',
      '2033-13-01T00:00:00Z',
      '2033-02-29T00:00:00Z',
      '2033-04-31T00:00:00+02:00',
      null,
      '2000000000',
      '1e12',
      '9'.repeat(50)
    ]
    const leader = withDeadLetters({ configs: { ...copying, 'share.ordering': 'key' } })
    leader.produce([...texts.map((text) => ({ key: 'k', headers: { [name]: text } })), { key: 'k' }])
    expect(await leader.worker().take()).toBe(String(texts.length))
    await leader.pass()
    expect(messagesOf(leader)).toEqual(
      texts.map((_, offset) => `${offset} job: Offset has a deliver-at or expires-at header that cannot be read.`)
    )
    expect(leader.metric('gregor_share_given_up_records_total workers jobs unreadable-time')).toBe(texts.length)
  }
)

/**
 * Creates a topic with 7-day retention and writes messages that are due in 30 days and in 6 days. A worker then fetches
 * once and leaves.
 */
async function withDelays(leader = withDeadLetters({ configs: copying })): Promise<Leader> {
  leader.produce([30, 6].map((days) => ({ headers: { 'deliver-at': leader.time.nowMs + days * dayMs } })))
  const worker = leader.worker()
  expect(await worker.take()).toBe('')
  worker.disconnect()
  return leader
}

test('if retention would delete a scheduled record before it is due, the record is dead-lettered an hour before the deletion', async () => {
  const leader = await withDelays()
  await leader.pass(7 * dayMs - 3_600_001)
  expect(leader.letters).toEqual([])
  await leader.pass(1)
  expect(messagesOf(leader)).toEqual([
    '0 job: Offset is scheduled for delivery after the retention period of its topic.'
  ])
  expect(await leader.worker('b').take()).toBe('1')
})

test('a scheduled record is kept if retention is increased, but is dead-lettered if a shorter retention would delete it', async () => {
  const leader = await withDelays()
  const retain = async (days: number): Promise<void> => {
    leader.log.retentionMs = days * dayMs
    leader.configure({ 'retention.ms': days * dayMs }, ConfigResourceType.topic, 'jobs')
    await leader.pass()
  }
  await retain(31)
  await leader.worker('b').take()
  await leader.pass(8 * dayMs)
  expect(leader.letters).toEqual([])
  await retain(1)
  expect(messagesOf(leader)).toEqual([
    '0 job: Offset is scheduled for delivery after the retention period of its topic.'
  ])
})

test('records that are deleted before they are completed are counted, and the scheduled records among them are also dead-lettered', async () => {
  const leader = await withDelays()
  leader.produce(3)
  const worker = leader.worker('b')
  await worker.take()
  await worker.settle('accept', '3')
  leader.produce(10)
  leader.log.startOffset = 14
  expect(await worker.take()).toBe('14')
  await leader.pass()
  expect(messagesOf(leader)).toEqual(
    [0, 1].map((at) => `${at} null: Offset was deleted from its topic before it was due.`)
  )
  expect(leader.metric('gregor_share_given_up_records_total workers jobs deleted')).toBe(13)
  expect(leader.states.of(leader.key).startOffset).toBe(14)
})

test('a new leader counts the records that were deleted while no leader had the group loaded', async () => {
  const leader = await withDelays(new Leader())
  leader.log.changeLeader()
  leader.log.startOffset = 2
  await leader.worker('b').take()
  expect(leader.metric('gregor_share_given_up_records_total workers jobs deleted')).toBe(2)
})

test('share.skip.deleted.records: if false, fetches fail at an unfinished record that was deleted, even after a leader change', async () => {
  const leader = new Leader({ configs: { 'share.skip.deleted.records': false } })
  leader.produce(2)
  const worker = leader.worker()
  await worker.take()
  leader.log.startOffset = 2
  leader.produce(1)
  expect(await worker.take()).toBe('2')
  await worker.settle('accept', '0-2')
  leader.produce(5)
  leader.log.startOffset = 6
  const errorMessage = expect.stringContaining('Offsets 3 to 5 were deleted')
  const refused = [{ fetchRefusal: { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, errorMessage } }]
  expect(await worker.answers()).toMatchObject(refused)
  leader.log.changeLeader()
  expect(await leader.worker('b').answers()).toMatchObject(refused)
  expect(leader.states.of(leader.key).startOffset).toBe(3)
})

test("a dead letter contains the worker's most recent error, or the reason why the last attempt had no result", async () => {
  const leader = withDeadLetters({ configs: { ...copying, 'share.delivery.count.limit': 2 } })
  leader.produce([{}, {}, {}, {}, { headers: { '__dlq.errors.detail': 'forged' } }])
  const worker = leader.worker()
  await worker.take()
  await worker.settle('reject', '0', 'invalid')
  await worker.settle('release', '1-3', 'first')
  await worker.settle('reject', '4')
  expect(await worker.take()).toBe('1-3#2')
  await worker.settle('release', '1', 'second')
  await worker.settle('release', '2')
  await leader.pass(30_000)
  expect(
    Object.fromEntries(leader.letters.map((letter) => [fieldOf(letter, 'offset'), fieldOf(letter, 'detail')]))
  ).toEqual({
    0: 'invalid',
    1: 'second',
    2: 'attempt 1: first',
    3: 'the lock expired before the worker reported a result\nattempt 1: first',
    4: undefined
  })
})

test('a new leader writes the dead letter with the error text and the cause that the previous leader knew', async () => {
  const leader = withDeadLetters({ configs: { 'share.delivery.count.limit': 2 } })
  leader.produce([{}, {}, { headers: { 'deliver-at': 'soon' } }])
  leader.letterCode = ErrorCode.NOT_ENOUGH_REPLICAS
  const worker = leader.worker()
  await worker.settle('release', await worker.take(), 'first')
  leader.log.changeLeader()
  expect(await worker.take()).toBe('0-1#2')
  await worker.settle('reject', '0', 'second')
  await worker.settle('release', '1')
  leader.log.changeLeader()
  leader.letterCode = ErrorCode.NONE
  await worker.take()
  await leader.pass()
  expect(leader.letters.map((letter) => [fieldOf(letter, 'message'), fieldOf(letter, 'detail')])).toEqual([
    ['Offset rejected by client.', 'second'],
    ['Offset delivery count exceeded the threshold.', 'attempt 1: first'],
    ['Offset has a deliver-at or expires-at header that cannot be read.', undefined]
  ])
})

test('the messages of a batch that decompresses to 40 MB are copied into their dead letters', async () => {
  const leader = withDeadLetters({ configs: copying })
  const values = [600_000, 40e6, 600_001, 600_002, 3].map((bytes) => 'x'.repeat(bytes))
  leader.produce(
    values.map((value) => ({ value })),
    { compression: CompressionCodec.LZ4 }
  )
  await rejectAll(leader)
  expect(leader.letters.map(({ value }) => value?.length)).toEqual([600_000, undefined, 600_001, 600_002, 3])
})

test('a group without a dead-letter topic logs that it discards records', async () => {
  const leader = new Leader()
  leader.produce(2)
  await rejectAll(leader)
  expect(JSON.stringify(leader.logger.lines)).toContain('gave up on records and discarded them')
})

test('if a dead letter is too large, the error text is dropped in preference to the original record', async () => {
  const leader = withDeadLetters({ configs: copying }, { 'max.message.bytes': 2000 })
  leader.produce([1400, 1990].map((bytes) => ({ value: 'x'.repeat(bytes) })))
  const worker = leader.worker()
  await worker.settle('reject', await worker.take(), 'e'.repeat(500))
  await leader.pass()
  expect(leader.letters.map((letter) => [letter.value?.length, fieldOf(letter, 'detail')?.length])).toEqual([
    [1400, undefined],
    [undefined, 500]
  ])
})

test('with a delivery limit of 1, a message that is being processed during a leader change is not delivered again', async () => {
  const leader = withDeadLetters({ configs: { 'share.delivery.count.limit': 1 } })
  leader.produce(2)
  const worker = leader.worker()
  expect(await worker.take()).toBe('0-1')
  leader.log.changeLeader()
  const other = leader.worker('other')
  expect(await other.take()).toBe('')
  expect(await worker.settle('accept', '0')).toBe('NONE')
  await leader.pass(15_000)
  expect(await other.take()).toBe('')
  expect(leader.letters.map((letter) => [fieldOf(letter, 'offset'), fieldOf(letter, 'detail')])).toEqual([
    ['1', 'the leader changed, and no worker reported a result']
  ])
})
