// A restore must not show read_committed consumers a part of a transaction.
import { ZERO_TOPIC_ID } from '@gregor/base'
import { finalizedLevel, gregorVersion } from '@gregor/metadata'
import { batchesOf, ControlRecordType, controlRecordTypeOf, ErrorCode, isControl, recordsOf } from '@gregor/protocol'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { TxnOffsetCommitApi } from '@gregor/protocol/messages/txn-offset-commit'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import type { RestoreRequest } from '@gregor/tier'
import { expect, test } from '@jest/globals'
import type { Stage } from '../support/stage.ts'
import {
  keysIn,
  named,
  restoreAll,
  restoreElsewhere,
  settled,
  startAll,
  startElsewhere,
  stopAll,
  write
} from './histories.ts'
import { committedKeys, deleteTopic, Teller, undelete } from './recoveries.ts'
import {
  consume,
  coordinatorOf,
  endTransaction,
  newProducer,
  send,
  startTiered,
  tiered,
  untilDone
} from './tiered-stage.ts'

const restore = (stage: Stage, more: Partial<RestoreRequest> = {}) =>
  settled(stage, stage.node().tier!.recovery.restore({ ...restoreAll, ...more }))

/** Writes eight transactions. The bucket gets seven of them in `t`, and at most four in `u`. */
async function withTransfers(configsOfU: Record<string, string> = { ...tiered, 'segment.bytes': '3100' }, nodes = 1) {
  const stage = await startTiered({}, nodes)
  await stage.createTopic('t', tiered)
  await stage.createTopic('u', configsOfU)
  await stage.createTopic('idle', tiered)
  const teller = await Teller.start(stage, 'bank')
  for (const key of named('k', 8)) await teller.transact(key, [{ topic: 't' }, { topic: 'u' }])
  await stage.pass(1000)
  return stage
}

const noteIn = (bytes: Buffer) => JSON.parse(String(bytes)) as { tails: { topicId: string }[] }

/** Removes the reports on a topic, as if release 0.3.0 had led it. */
function forgetReports(stage: Stage, topic: string): void {
  const { objects } = stage.cluster.bucket
  const { id } = stage.node().controller.image.topicByName(topic)!
  for (const [key, bytes] of [...objects].filter(([one]) => one.includes('/tails/'))) {
    const note = noteIn(bytes)
    const tails = note.tails.filter(({ topicId }) => topicId !== id)
    objects.set(key, Buffer.from(JSON.stringify({ ...note, tails })))
  }
}

const both = async (stage: Stage): Promise<string[][]> => [await committedKeys(stage), await committedKeys(stage, 'u')]

test.each([1, 3])('only transactions that are in the bucket in all topics stay committed (%i nodes)', async (nodes) => {
  const next = await startElsewhere(await withTransfers(undefined, nodes))
  const { topics } = await restore(next)
  expect(await both(next)).toEqual([named('k', 4), named('k', 4)])
  expect(topics.find(({ name }) => name === 't')!.remarks).toEqual([
    expect.stringMatching(/^In partition 0, .* producer \d+ from offset 8\.$/),
    expect.stringMatching('--keep-partial-transactions'),
    expect.stringMatching('clock was set back')
  ])
})

test('the markers of these transactions are served as abort markers, so that a link copies the outcome', async () => {
  const next = await restoreElsewhere(await withTransfers())
  await next.pass(1000)
  const types = (await consume(next, 14)).flatMap(({ records }) =>
    [...batchesOf(records!)]
      .filter(({ attributes }) => isControl(attributes))
      .flatMap(({ position }) => [...recordsOf(records!, { at: position, decompressedBytesMax: 100 })])
      .map(({ key }) => controlRecordTypeOf(key))
  )
  const { COMMIT, ABORT } = ControlRecordType
  expect(types).toEqual([COMMIT, COMMIT, COMMIT, COMMIT, ABORT, ABORT, ABORT])
})

test('keepPartialTransactions restores everything that was uploaded', async () => {
  const next = await startElsewhere(await withTransfers())
  await restore(next, { keepPartialTransactions: true })
  expect(await both(next)).toEqual([named('k', 7), named('k', 4)])
})

test.each([
  ['has uploaded nothing', { ...tiered, 'segment.bytes': '1000000' }, /count as aborted/],
  ['is not tiered', {}, /not tiered: u\./]
])('a transaction is left out if it also wrote to a topic that %s', async (_, configs, remark) => {
  const stage = await withTransfers(configs)
  const other = await Teller.start(stage, 'other')
  await other.transact('alone', [{ topic: 't' }])
  await write(stage, ['plain', 'lost'], 0)
  await stage.pass(1000)
  const next = await startElsewhere(stage)
  const { topics } = await restore(next)
  expect(await committedKeys(next)).toEqual(['alone', 'plain'])
  expect(topics.find(({ name }) => name === 't')!.remarks[1]).toMatch(remark)
})

test('a transaction is left out if it may have written to a topic that no leader has reported yet', async () => {
  const stage = await startTiered()
  await stage.createTopic('t', tiered)
  const teller = await Teller.start(stage, 'bank')
  await teller.transact('before', [{ topic: 't' }])
  await stage.pass(500)
  const { objects } = stage.cluster.bucket
  const [key, bytes] = [...objects].find(([one]) => one.includes('/tails/'))!
  await stage.createTopic('u', tiered)
  await stage.pass(500)
  await teller.transact('after', [{ topic: 't' }, { topic: 'u' }])
  await write(stage, ['lost'], 0)
  await stage.pass(1000)
  // The only note of another broker is from before the topic was created.
  objects.set(key.replace('1.json', '2.json'), Buffer.from(JSON.stringify({ ...noteIn(bytes), tails: [] })))
  forgetReports(stage, 'u')
  expect(await both(await restoreElsewhere(stage))).toEqual([['before'], []])
})

test('a leader that restarts after the producer has expired still knows what is not uploaded', async () => {
  const stage = await withTransfers()
  await stage.configure('', { 'producer.id.expiration.ms': '1000' })
  await stage.until(() => stage.log('u').activeProducers().length === 0)
  await stopAll(stage)
  await startAll(stage)
  await stage.pass(1000)
  expect(await both(await restoreElsewhere(stage))).toEqual([named('k', 4), named('k', 4)])
})

test('topics that are restored one by one agree, and repeating the restore changes nothing', async () => {
  const next = await startElsewhere(await withTransfers())
  await restore(next, { topics: ['u'] })
  await next.pass(2000)
  await stopAll(next)
  await startAll(next)
  await restore(next)
  await restore(next)
  expect(await both(next)).toEqual([named('k', 4), named('k', 4)])
})

test('the transactions stay left out after an undelete and after another restore', async () => {
  const next = await restoreElsewhere(await withTransfers())
  await write(next, ['new', 'lost'], 0)
  await next.pass(1000)
  await deleteTopic(next)
  await undelete(next)
  expect(await committedKeys(next)).toEqual([...named('k', 4), 'new'])
  expect(await both(await restoreElsewhere(next))).toEqual([[...named('k', 4), 'new'], named('k', 4)])
})

test('the feature level rises, and cannot be lowered while transactions are left out', async () => {
  const next = await restoreElsewhere(await withTransfers())
  expect(finalizedLevel(next.node().controller.image, gregorVersion)).toBe(7)
  const featureUpdates = [{ feature: gregorVersion.name, maxVersionLevel: 6, upgradeType: 2 }]
  expect((await next.ask(UpdateFeaturesApi, { featureUpdates, timeoutMs: 5000 }))!.errorMessage).toMatch(
    'Topic t was restored'
  )
})

test('an undelete keeps transactions whose other parts are in topics that still exist', async () => {
  const stage = await withTransfers()
  const request = { topics: [{ name: 't', count: 2, assignments: null }], timeoutMs: 5000, validateOnly: false }
  expect((await stage.ask(CreatePartitionsApi, request))!.results[0]!.errorCode).toBe(ErrorCode.NONE)
  await stage.pass(1000)
  await deleteTopic(stage)
  expect((await undelete(stage)).remarks).toEqual([])
  expect(await committedKeys(stage)).toEqual(named('k', 7))
})

test.each(['commit', 'abort'] as const)(
  'a transaction that ends after the last object is not shown (%s)',
  async (end) => {
    const stage = await startTiered()
    await stage.createTopic('t', tiered)
    const teller = await Teller.start(stage, 'bank')
    await teller.transact('whole', [{ topic: 't' }])
    await teller.transact('cut', [{ topic: 't' }, { topic: 't' }], end)
    await teller.transact('open', [{ topic: 't', bytes: 1 }], 'leave open')
    await stage.pass(1000)
    await deleteTopic(stage)
    await undelete(stage)
    await write(stage, ['new'])
    expect(await committedKeys(stage)).toEqual(['whole', 'new'])
    expect(await keysIn(stage)).toContain('cut')
  }
)

test('an exactly-once loop keeps its transactions, although its input and its offsets are not tiered', async () => {
  const stage = await startTiered()
  await stage.createTopic('input')
  await stage.createTopic('t', tiered)
  const first = await newProducer(stage, 'loop')
  const node = await coordinatorOf(stage, 'group', 0)
  for (let round = 0; round < 3; round++) {
    const producer = { ...first, transactionalId: 'loop', producerEpoch: first.producerEpoch + round }
    await stage.produce('input')
    await send(stage, producer)
    const topics = [
      {
        name: 'input',
        topicId: ZERO_TOPIC_ID,
        partitions: [{ partitionIndex: 0, committedOffset: round + 1, committedMetadata: null }]
      }
    ]
    await untilDone(stage, async () => {
      const request = { ...producer, groupId: 'group', topics }
      return (await stage.ask(TxnOffsetCommitApi, request, { node, version: 5 }))?.topics[0]!.partitions[0]
    })
    await endTransaction(stage, producer, true)
  }
  await write(stage, ['lost'], 0)
  await stage.pass(1000)
  expect(await committedKeys(await restoreElsewhere(stage))).toHaveLength(3)
})

test.each([-4000, 4000])('a clock that is off by %i ms does not split a transaction', async (aheadMs) => {
  const stage = await startTiered({}, 3)
  const teller = await Teller.start(stage, 'bank')
  const coordinator = await coordinatorOf(stage, 'bank', 1)
  const other = (coordinator % 3) + 1
  const configs = Object.entries(tiered).map(([name, value]) => ({ name, value }))
  const topics = Object.entries({ t: coordinator, u: other }).map(([name, id]) => {
    const assignments = [{ partitionIndex: 0, brokerIds: [id] }]
    return { name, numPartitions: -1, replicationFactor: -1, assignments, configs }
  })
  await stage.ask(CreateTopicsApi, { topics, timeoutMs: 10_000 })
  await teller.transact('early', [{ topic: 't' }])
  await stage.pass(13_000)
  stage.cluster.node(aheadMs < 0 ? coordinator : other).setClock(aheadMs)
  await stage.pass(2000)
  const { objects } = stage.cluster.bucket
  const [key, bytes] = [...objects].find(([one]) => one.endsWith(`/${other}.json`))!
  await teller.transact('split', [{ topic: 't' }, { topic: 'u' }])
  await write(stage, ['lost'], 0)
  await stage.pass(1000)
  // The cluster is lost before the leader of `u` reports again.
  objects.set(key, bytes)
  const next = await startElsewhere(stage)
  const { topics: restored } = await restore(next)
  expect(await both(next)).toEqual([['early'], []])
  expect(restored[0]!.remarks[1]).toMatch(/clocks differed by up to [37]\d{3} ms/)
})

test('a leader without an earlier report finds the commits of a producer that has expired', async () => {
  const stage = await withTransfers()
  await stage.configure('', { 'producer.id.expiration.ms': '1000' })
  await stage.until(() => stage.log('u').activeProducers().length === 0)
  for (const node of stage.cluster.nodes) node.kill()
  const { objects } = stage.cluster.bucket
  for (const key of objects.keys()) if (key.includes('/tails/')) objects.delete(key)
  await startAll(stage)
  await stage.pass(1000)
  expect(await both(await restoreElsewhere(stage))).toEqual([named('k', 4), named('k', 4)])
})

test.each([[['u']], [['t', 'u']]])(
  'topics without reports (%p) are restored one by one as far as both reach',
  async (names) => {
    const stage = await withTransfers()
    for (const name of names) forgetReports(stage, name)
    const next = await startElsewhere(stage)
    const { topics } = await restore(next, { topics: ['u'] })
    await next.pass(60_000)
    for (const key of named('new', 3)) await next.produce('u', { key, bytes: 3000 })
    await next.createTopic('added', tiered)
    await next.pass(1000)
    await restore(next)
    expect(await committedKeys(next)).toEqual(named('k', 4))
    expect(await committedKeys(next, 'u')).toEqual([...named('k', 4), ...named('new', 3)])
    expect(topics[0]!.remarks.at(-1)).toMatch('judged by their timestamps')
  }
)

test('an unreported partition that has uploaded nothing may have a part of any transaction', async () => {
  const stage = await withTransfers()
  await write(stage, ['plain', 'lost'], 0)
  await stage.pass(1000)
  forgetReports(stage, 'idle')
  const next = await startElsewhere(stage)
  const { topics } = await restore(next)
  expect(await both(next)).toEqual([['plain'], []])
  expect(topics.find(({ name }) => name === 't')!.remarks[1]).toMatch('which transactions idle-0 had not uploaded')
})
