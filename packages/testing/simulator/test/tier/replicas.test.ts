// Runs complete nodes to test which data the replicas of a tiered partition keep and which data they copy.
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { AlterReplicaLogDirsApi } from '@gregor/protocol/messages/alter-replica-log-dirs'
import { describe, expect, test } from '@jest/globals'
import type { Stage } from '../support/stage.ts'
import {
  consume,
  endTransaction,
  fill,
  hour,
  newProducer,
  offsetsIn,
  partitionOf,
  recordsIn,
  send,
  shortLocally,
  startTiered,
  tiered,
  twoTiers
} from './tiered-stage.ts'

async function moveTo(stage: Stage, node: number): Promise<void> {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [node] }] }]
  await stage.ask(AlterPartitionReassignmentsApi, { topics, timeoutMs: 10_000 })
  await stage.until(() => partitionOf(stage, 't').replicas.join() === String(node) && stage.cluster.isSettled())
}

test('followers delete a local segment only after it has been uploaded', async () => {
  const stage = await twoTiers(await startTiered({}, 3), 3)
  await stage.createTopic('stuck', shortLocally, 3)
  stage.cluster.bucket.trouble.set('refused', 1)
  await fill(stage, 'stuck', [2 * hour, 2 * hour, 0])
  await stage.pass(2_000)
  const segmentsOf = (topic: string) =>
    Promise.all(
      [1, 2, 3].map(async (id) => (await stage.files(topic, id)).filter((name) => name.endsWith('.log')).length)
    )
  expect([await segmentsOf('t'), await segmentsOf('stuck')]).toEqual([
    [2, 2, 2],
    [3, 3, 3]
  ])
  stage.cluster.bucket.trouble.clear()
  await stage.pass(2_000)
  expect(await segmentsOf('stuck')).toEqual([1, 1, 1])
})

test.each(['new', 'wiped'])(
  'a %s replica copies only the records that are not in the bucket, but serves the full log with its producer state once it becomes leader',
  async (kind) => {
    const stage = await startTiered({ 'min.insync.replicas': 1 }, 3)
    await stage.createTopic('t', tiered, kind === 'new' ? 1 : 3)
    const [idempotent, open] = [await newProducer(stage, null), await newProducer(stage, 'open')]
    const offsets = [await send(stage, idempotent), await send(stage, idempotent, 1), await send(stage, open)]
    expect(offsets).toEqual([0, 1, 2])
    await fill(stage, 't', [0])
    const { leader } = partitionOf(stage, 't')
    await stage.until(() => stage.log('t', leader).tierEndOffset === 2)

    const node = leader === 2 ? 3 : 2
    stage.cluster.bucket.trouble.set('away', 1)
    if (kind === 'wiped') {
      stage.cluster.node(node).kill()
      stage.cluster.node(node).wipe()
      stage.cluster.node(node).boot()
      await stage.until(() => stage.cluster.isSettled())
    }
    await moveTo(stage, node)
    stage.cluster.bucket.trouble.clear()
    const log = stage.log('t', node)
    expect([log.logStartOffset, log.localStartOffset, log.lastStableOffset, log.logEndOffset]).toEqual([0, 2, 2, 4])

    expect([await send(stage, idempotent, 1), await send(stage, idempotent, 2)]).toEqual([1, 4])
    await endTransaction(stage, open, false)
    const responses = await consume(stage, 6, { node, isolationLevel: 1 })
    expect(responses.flatMap(offsetsIn)).toEqual([0, 1, 2, 3, 4, 5])
    expect(responses.flatMap(({ abortedTransactions }) => abortedTransactions)).toContainEqual({
      producerId: open.producerId,
      firstOffset: 2
    })
    await stage.until(() => log.tierEndOffset >= 4)
  }
)

test('after an automatic unclean election, the new leader and the old one both serve what the bucket has', async () => {
  const stage = await startTiered({ 'min.insync.replicas': 1, 'broker.session.timeout.ms': 3_000 }, 3)
  await stage.createTopic('t', { ...shortLocally, 'unclean.leader.election.enable': 'true' }, 2)
  await stage.pass(100)
  const [old, next] = partitionOf(stage, 't').replicas.map((id) => stage.cluster.node(id))
  const observer = stage.cluster.nodes.find((node) => node !== old && node !== next)!.id
  const state = () => partitionOf(stage, 't', observer)
  const write = async (key: string, node: number): Promise<void> => {
    expect(await stage.produce('t', { ageMs: 2 * hour, bytes: 600, key, node })).toBe(ErrorCode.NONE)
    await stage.until(() => stage.log('t', node).localStartOffset === stage.log('t', node).logEndOffset)
  }
  await write('shared', old!.id)
  next!.kill()
  await stage.until(() => state().isr.length === 1)
  for (let count = 0; count < 3; count++) await write('uploaded', old!.id)
  old!.kill()
  next!.boot()
  await stage.until(() => state().leader === next!.id && next!.running?.readiness.ready === true)
  await stage.pass(1000)
  await write('new', next!.id)
  old!.boot()
  await stage.until(() => stage.cluster.isSettled())

  for (const { id: node } of [next!, old!]) {
    if (node === old!.id) await moveTo(stage, node)
    const responses = await consume(stage, 5, { node })
    expect(responses.flatMap(recordsIn).map(({ key }) => String(key))).toEqual([
      'shared',
      'uploaded',
      'uploaded',
      'uploaded',
      'new'
    ])
    expect(responses.at(-1)).toMatchObject({ logStartOffset: 0, highWatermark: 5 })
  }
  expect(await old!.running!.logs.strayLogs()).toEqual([])
})

test('tiered storage cannot be re-enabled until the only replica has learned that tiering was disabled', async () => {
  const stage = await twoTiers(await startTiered({ 'broker.session.timeout.ms': 3_000 }, 3))
  await moveTo(stage, 3)
  stage.cluster.node(3).kill()
  await stage.until(() => partitionOf(stage, 't').leader === -1)
  const configure = (configs: Record<string, string>) => stage.configure('t', configs, ConfigResourceType.topic)
  await configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' })
  await stage.pass(3_000)
  await expect(configure(tiered)).rejects.toThrow('t-0 has no leader')
  stage.cluster.node(3).boot()
  await stage.until(() => stage.cluster.isSettled())
  await configure(tiered)
  await fill(stage, 't', [0])
  await stage.until(() => stage.log('t', 3).tierEndOffset === 5)
  expect(stage.log('t', 3).logStartOffset).toBe(4)
})

test('uploads and reads continue after a move to another log directory (KAFKA-16711)', async () => {
  const stage = await twoTiers(await startTiered({ 'log.dirs': '/data,/more' }))
  const has = async (dir: string): Promise<boolean> => (await stage.cluster.node(1).disk.list(dir)).includes('t-0')
  const path = (await has('/data')) ? '/more' : '/data'
  const response = await stage.ask(AlterReplicaLogDirsApi, {
    dirs: [{ path, topics: [{ name: 't', partitions: [0] }] }]
  })
  expect(response!.results[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NONE)
  await stage.pass(2_000)
  expect(await has(path)).toBe(true)
  await fill(stage, 't', [0, 0])
  await stage.until(() => stage.log('t').tierEndOffset === 6)
  expect((await consume(stage, 7)).flatMap(offsetsIn)).toEqual([0, 1, 2, 3, 4, 5, 6])
})

describe('broker-level defaults', () => {
  /** There are four 670-byte segments. Two of them are old. */
  test.each([
    [{}, { localStartOffset: 0, tierEndOffset: 3 }],
    [{ 'log.local.retention.ms': hour }, { localStartOffset: 2, tierEndOffset: 3 }],
    [{ 'log.local.retention.bytes': 2_000 }, { localStartOffset: 1, tierEndOffset: 3 }],
    [{ 'log.remote.copy.lag.ms': hour }, { localStartOffset: 0, tierEndOffset: 2 }],
    [
      { 'log.remote.copy.lag.ms': 10 * hour, 'log.remote.copy.lag.bytes': 2_000 },
      { localStartOffset: 0, tierEndOffset: 1 }
    ]
  ])(
    'log.local.retention.ms, log.local.retention.bytes, log.remote.copy.lag.ms, log.remote.copy.lag.bytes: these settings control when segments are uploaded and deleted (%j)',
    async (settings, expected) => {
      const stage = await startTiered(settings)
      await stage.createTopic('t', tiered)
      await fill(stage, 't', [3 * hour, 2 * hour, 0, 0])
      await stage.pass(2_000)
      const { logStartOffset, localStartOffset, tierEndOffset } = stage.log('t')
      expect({ logStartOffset, localStartOffset, tierEndOffset }).toEqual({ logStartOffset: 0, ...expected })
    }
  )
})
