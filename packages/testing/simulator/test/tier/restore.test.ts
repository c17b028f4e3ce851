import { describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { batchesOf, ErrorCode } from '@gregor/protocol'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import type { RecoveredTopic, RestoreReport, RestoreRequest } from '@gregor/tier'
import { bucketSettings } from '../../src/world/sim-bucket.ts'
import { Stage } from '../support/stage.ts'

type Settings = Readonly<Record<string, string | number>>

const minuteMs = 60_000
const dayMs = 24 * 60 * minuteMs
const settings = {
  ...bucketSettings,
  'remote.log.manager.task.interval.ms': 1000,
  'log.retention.check.interval.ms': 1000
}
/** Each record fills a segment. */
const tiered = { 'remote.storage.enable': 'true', 'segment.bytes': '1048576', 'local.retention.bytes': '1' }
const bytes = 600_000
const options = { dryRun: false, acceptLoss: false }

const keysOf = ({ cluster }: Stage, part: string): string[] =>
  [...cluster.bucket.objects.keys()].filter((key) => key.includes(part)).sort()
const imageOf = ({ cluster }: Stage) => cluster.active!.controller.image
const leaderOf = (stage: Stage, topic = 't'): number => imageOf(stage).topicByName(topic)!.partitions[0]!.leader
const activeId = ({ cluster }: Stage): number => cluster.nodes.find(({ running }) => running?.controller.isActive)!.id

async function settled<Value>(stage: Stage, work: Promise<Value>): Promise<Value> {
  let isOver = false
  const end = (): boolean => (isOver = true)
  work.then(end, end)
  await stage.until(() => isOver)
  return work
}

/** The bucket has offsets 0 to 3 of topic t, and offset 4 is only local. */
async function withTopic(more: Settings = {}, { nodes = 1, ageMs = 0 } = {}) {
  const stage = await Stage.start({ ...settings, ...more }, nodes)
  await stage.createTopic('t', tiered, nodes)
  const topicId = imageOf(stage).topicByName('t')!.id
  for (let left = 5; left > 0; left--) await stage.produce('t', { bytes, ageMs, node: leaderOf(stage) })
  await stage.until(() => keysOf(stage, `${topicId}/0/`).length === 4)
  return { stage, topicId }
}

async function remove(stage: Stage, node = 1): Promise<void> {
  const topics = [{ name: 't', topicId: ZERO_TOPIC_ID }]
  const response = await stage.ask(DeleteTopicsApi, { topics, timeoutMs: 10_000 }, { node })
  expect(response!.responses[0]!.errorCode).toBe(ErrorCode.NONE)
  await stage.pass(200)
}

function undelete(stage: Stage, node = 1, more = {}): Promise<RecoveredTopic | undefined> {
  const { recovery } = stage.node(node).tier!
  return recovery.undelete(recovery.deletedTopics()[0]!, { ...options, ...more })
}

/** Returns the offsets that a read_committed consumer receives. The offsets of large records are flagged. */
async function read(stage: Stage, from = 0): Promise<string[]> {
  const got: string[] = []
  for (let fetchOffset = from, end = Infinity, attempts = 0; fetchOffset < end && attempts < 50; attempts++) {
    const topics = [
      { topic: 't', topicId: ZERO_TOPIC_ID, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }] }
    ]
    const request = { replicaId: -1, maxWaitMs: 500, minBytes: 1, maxBytes: 1, isolationLevel: 1, topics }
    const response = await stage.ask(FetchApi, request, { node: leaderOf(stage), version: 12 })
    const { errorCode, records, lastStableOffset } = response!.responses[0]!.partitions[0]!
    expect(errorCode).toBe(ErrorCode.NONE)
    end = lastStableOffset
    for (const { lastOffset } of batchesOf(records ?? Buffer.alloc(0))) {
      got.push(`${lastOffset} ${records!.length > bytes ? 'old' : 'new'}`)
      fetchOffset = lastOffset + 1
    }
  }
  return got
}

const uploaded = ['0 old', '1 old', '2 old', '3 old']

describe('deleting objects', () => {
  test('gregor.tier.undelete.ms: objects are deleted after this delay, despite bucket errors, a failover and a late upload', async () => {
    const { stage, topicId } = await withTopic({ 'gregor.tier.undelete.ms': 10_000 }, { nodes: 3 })
    const { bucket } = stage.cluster
    const late = keysOf(stage, `${topicId}/0/`)[0]!
    await remove(stage)
    await stage.pass(9000)
    expect(keysOf(stage, topicId)).toHaveLength(6)
    bucket.trouble.set('refused', 0.5)
    await stage.until(() => keysOf(stage, topicId).length < 6)
    stage.cluster.node(activeId(stage)).kill()
    bucket.trouble.clear()
    await stage.until(() => stage.cluster.active !== undefined && keysOf(stage, topicId).length === 0)
    await stage.pass(3000)
    bucket.objects.set(late, Buffer.from('late'))
    await stage.pass(3000)
    expect([...bucket.objects.keys()]).toEqual(['gregor-cluster.json'])
  })

  test('a deleted topic is tracked until no more uploads can arrive', async () => {
    const { stage } = await withTopic({ 'gregor.tier.undelete.ms': 0, 'remote.log.manager.task.interval.ms': 30_000 })
    await remove(stage)
    await stage.pass(14 * minuteMs)
    expect(imageOf(stage).leftovers.values()).toEqual([{ state: 'swept' }])
    await stage.pass(2 * minuteMs)
    expect(imageOf(stage).leftovers.values().length).toBe(0)
  })

  test('remote.log.delete.on.disable: tiered storage can be enabled again once the tiered data has been deleted', async () => {
    const { stage, topicId } = await withTopic()
    await stage.until(() => stage.log('t').localStartOffset === 4)
    const configure = (configs: Record<string, string>) => stage.configure('t', configs, ConfigResourceType.topic)
    await configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' })
    await stage.until(() => imageOf(stage).leftovers.get(topicId)?.state === 'swept')
    expect([keysOf(stage, topicId), stage.log('t').logStartOffset]).toEqual([[], 4])
    await configure(tiered)
    await stage.produce('t', { bytes })
    await stage.pass(10_000)
    expect(keysOf(stage, `${topicId}/0/`)).toHaveLength(1)
    expect(await read(stage, 4)).toEqual(['4 old', '5 old'])
  })
})

describe('undelete', () => {
  test('a broker that missed the deletion discards its old log tail and can become leader', async () => {
    const { stage, topicId } = await withTopic({}, { nodes: 3 })
    stage.cluster.node(3).kill()
    await stage.pass(15_000)
    await remove(stage)
    expect(await settled(stage, undelete(stage))).toMatchObject({
      outcome: 'restored',
      topicId,
      partitions: [{ startOffset: 0, endOffset: 4 }]
    })
    expect(await stage.produce('t', { node: leaderOf(stage) })).toBe(ErrorCode.NONE)
    stage.cluster.node(3).boot()
    await stage.until(() => stage.cluster.isSettled())
    expect(stage.log('t', 3).sizeBytes).toBeLessThan(bytes)
    stage.cluster.node(leaderOf(stage)).kill()
    await stage.pass(15_000)
    expect(await read(stage)).toEqual([...uploaded, '4 new'])
  })

  test.each([0, 1, 3, 6, 10])(
    'completes even if all brokers lose power %i ms after the controller accepts the request',
    async (ms) => {
      const { stage } = await withTopic({}, { nodes: 3 })
      await remove(stage)
      void undelete(stage)
      await stage.until(() => imageOf(stage).topicByName('t') !== undefined)
      await stage.pass(ms)
      for (const node of stage.cluster.nodes) node.powerCut()
      for (const node of stage.cluster.nodes) node.boot()
      await stage.until(() => stage.cluster.isSettled())
      expect(await stage.produce('t', { node: leaderOf(stage) })).toBe(ErrorCode.NONE)
      expect(await read(stage)).toEqual([...uploaded, '4 new'])
    }
  )

  test('a late upload does not replace new records, even after the next undelete', async () => {
    const { stage, topicId } = await withTopic()
    const { objects } = stage.cluster.bucket
    await remove(stage)
    const late = keysOf(stage, `${topicId}/0/`).at(-1)!
    const content = objects.get(late)!
    objects.delete(late)
    await settled(stage, undelete(stage))
    objects.set(late, content)
    for (const size of [bytes - 1000, bytes]) await stage.produce('t', { bytes: size })
    await stage.until(() => stage.log('t').localStartOffset === 4)
    await remove(stage)
    await settled(stage, undelete(stage))
    expect(await read(stage)).toEqual(['0 old', '1 old', '2 old', '3 new'])
  })

  test('the records that precede a gap are discarded only if acceptLoss is set', async () => {
    const { stage, topicId } = await withTopic()
    await remove(stage)
    stage.cluster.bucket.objects.delete(keysOf(stage, `${topicId}/0/`)[1]!)
    const refused = await settled(stage, undelete(stage))
    expect(refused).toMatchObject({ outcome: 'failed', partitions: [{ gaps: [{ startOffset: 1, endOffset: 2 }] }] })
    await settled(stage, undelete(stage, 1, { acceptLoss: true }))
    expect(await read(stage, 2)).toEqual(['2 old', '3 old'])
  })
})

describe('restore', () => {
  /** Starts a new cluster with a copy of the old cluster's bucket. */
  async function successor(old: Stage, more: Settings = {}): Promise<Stage> {
    const stage = await Stage.start({ ...settings, ...more }, 1, { seed: 2, objects: old.cluster.bucket.objects })
    await stage.pass(old.cluster.time.nowMs)
    return stage
  }

  const begin = (stage: Stage, more: Partial<RestoreRequest> = {}): Promise<RestoreReport> =>
    stage.node().tier!.recovery.restore({ ...options, from: 's3://simulated', topics: [], force: false, ...more })
  const restore = (stage: Stage, more: Partial<RestoreRequest> = {}) => settled(stage, begin(stage, more))

  test('recreates topics with their ids, configs and offsets, reports missing data, and is safe to repeat', async () => {
    const { stage: old, topicId } = await withTopic({ 'log.retention.ms': -1 }, { nodes: 3, ageMs: 30 * dayMs })
    await old.createTopic('plain')
    await old.pass(2000)
    const stage = await successor(old)
    expect((await restore(stage, { dryRun: true })).topics).toMatchObject([{ outcome: 'restored' }])
    expect([imageOf(stage).topics.size, stage.node().tier!.bucketProblem]).toEqual([
      0,
      expect.stringMatching('belongs to')
    ])
    expect(await restore(stage)).toMatchObject({
      formerCluster: imageOf(old).clusterId,
      otherTopics: { names: ['plain'] },
      topics: [{ topicId, remarks: [expect.stringMatching('retention.ms=-1'), expect.stringMatching('factor is 1')] }]
    })
    const configs = imageOf(stage).configOverrides(ConfigResourceType.topic, 't')
    expect(Object.fromEntries(configs)).toEqual({ ...tiered, 'retention.ms': '-1' })
    await stage.produce('t')
    expect((await restore(stage)).topics).toMatchObject([{ outcome: 'exists' }])
    await stage.pass(10_000)
    expect(await read(stage)).toEqual([...uploaded, '4 new'])
  })

  test('keeps records even if their retention time expired after they were uploaded', async () => {
    const { stage: old } = await withTopic({ 'log.retention.ms': 2 * minuteMs })
    const stage = await successor(old, { 'log.retention.ms': 2 * minuteMs })
    await stage.pass(3 * minuteMs)
    expect((await restore(stage)).topics[0]!.remarks).toEqual([expect.stringMatching('raised to 2 days')])
    await stage.pass(10_000)
    expect(await read(stage)).toEqual(uploaded)
  })

  test("takes over a live cluster's bucket prefix only if the restore is forced", async () => {
    const { stage: old } = await withTopic()
    const stage = await successor(old)
    const refused = begin(stage).catch((error: Error) => error.message)
    await stage.pass(2000)
    await old.pass(2000)
    for (const [key, content] of old.cluster.bucket.objects) stage.cluster.bucket.objects.set(key, content)
    expect(await settled(stage, refused)).toMatch('is still running')
    expect((await restore(stage, { force: true })).topics).toMatchObject([{ outcome: 'restored' }])
  })

  test('a topic can be undeleted even if it was deleted in the lost cluster', async () => {
    const { stage: old } = await withTopic()
    await remove(old)
    await old.pass(2000)
    const stage = await successor(old)
    await expect(restore(stage, { from: 's3://other' })).rejects.toThrow('This cluster uses s3://simulated.')
    await expect(restore(stage, { topics: ['x'] })).rejects.toThrow('The bucket has no topic x')
    expect((await restore(stage)).topics).toMatchObject([{ outcome: 'deleted' }])
    await settled(stage, undelete(stage))
    expect(await read(stage)).toEqual(uploaded)
  })
})

test('the balancer counts only local bytes toward the size of a move', async () => {
  const stage = await Stage.start({ ...settings, 'gregor.balance.enable': 'false' }, 2)
  await stage.createTopic('t', { ...tiered, 'local.retention.bytes': '-2' })
  for (let left = 5; left > 0; left--) await stage.produce('t', { bytes, node: leaderOf(stage) })
  // The balancer receives partition sizes at most once a minute.
  await stage.pass(minuteMs + 1000)
  await stage.configure(String(leaderOf(stage)), { 'gregor.drain': 'true' })
  const { moves } = await settled(stage, stage.cluster.active!.controller.balance()!)
  expect(moves.map((move) => Math.round(move.bytes / bytes))).toEqual([1])
})
