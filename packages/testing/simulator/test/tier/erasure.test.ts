// Records that DeleteRecords has erased must not come back from the bucket.
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import type { Stage } from '../support/stage.ts'
import { keysIn, leaderOf, named, restoreElsewhere, write } from './histories.ts'
import { deleteTopic, electStaleReplica, trim, undelete } from './recoveries.ts'
import { hour, startTiered, tiered } from './tiered-stage.ts'

const keys = named('k', 10)

/** Each object has three records. The last record is not uploaded. */
async function withObjects(nodes = 1, replicas = nodes): Promise<Stage> {
  const stage = await startTiered({ 'broker.session.timeout.ms': 3000, 'min.insync.replicas': 1 }, nodes)
  await stage.createTopic('t', { ...tiered, 'segment.bytes': '2100' }, replicas)
  await write(stage, keys)
  await stage.until(() => stage.log('t', leaderOf(stage)).tierEndOffset === 9)
  return stage
}

const recoveries: Record<string, (stage: Stage) => Promise<Stage>> = {
  'an undelete': async (stage) => {
    await deleteTopic(stage)
    await undelete(stage)
    return stage
  },
  'a restore': restoreElsewhere
}

describe.each(Object.keys(recoveries))('right before %s', (name) => {
  test.each([[[1]], [[4, 4]], [[5, 2]], [[9]], [[10]]])('trims to %j hold', async (offsets) => {
    const stage = await withObjects()
    for (const offset of offsets) expect(await trim(stage, offset)).toBe(ErrorCode.NONE)
    const next = await recoveries[name]!(stage)
    const start = Math.max(...offsets)
    expect(await keysIn(next)).toEqual(keys.slice(start, 9))
    expect(next.log('t').logStartOffset).toBe(start)
  })

  test('a trim is not acknowledged while the bucket is down, and the next leader completes it', async () => {
    const stage = await withObjects(3)
    stage.cluster.bucket.trouble.set('refused', 1)
    expect(await trim(stage, 2)).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    const first = leaderOf(stage)
    stage.cluster.node(first).kill()
    stage.cluster.bucket.trouble.clear()
    await stage.until(() => leaderOf(stage) > 0 && leaderOf(stage) !== first)
    await stage.pass(2000)
    expect(await keysIn(await recoveries[name]!(stage))).toEqual(keys.slice(2, 9))
  })

  test('a new leader does not lower the offset when it is asked to trim less', async () => {
    const stage = await withObjects(3)
    await trim(stage, 5)
    const first = leaderOf(stage)
    stage.cluster.node(first).kill()
    await stage.until(() => leaderOf(stage) > 0 && leaderOf(stage) !== first)
    await stage.pass(1000)
    expect(await trim(stage, 4)).toBe(ErrorCode.NONE)
    expect(await keysIn(await recoveries[name]!(stage))).toEqual(keys.slice(5, 9))
  })

  test('a request that reaches the bucket late does not undo a later trim', async () => {
    const stage = await withObjects()
    await trim(stage, 1)
    const late = [...stage.cluster.bucket.objects].filter(([key]) => key.includes('/start-'))
    await trim(stage, 2)
    for (const [key, bytes] of late) stage.cluster.bucket.objects.set(key, bytes)
    expect(await keysIn(await recoveries[name]!(stage))).toEqual(keys.slice(2, 9))
  })

  test('retention holds for records that were never uploaded', async () => {
    const stage = await startTiered()
    await stage.createTopic('t', { ...tiered, 'remote.log.copy.disable': 'true' })
    await write(stage, named('k', 3))
    await stage.configure('t', { 'retention.ms': String(hour) }, ConfigResourceType.topic)
    await stage.pass(2000)
    const next = await recoveries[name]!(stage)
    await next.pass(1000)
    expect(next.log('t').logStartOffset).toBe(3)
  })
})

test.each([
  [4, keys.slice(4)],
  [12, []]
])('a replica that missed a trim to %i does not bring the records back when it is elected', async (offset, left) => {
  const stage = await withObjects(3, 2)
  await electStaleReplica(stage, async () => {
    await write(stage, named('more', 2))
    expect(await trim(stage, offset)).toBe(ErrorCode.NONE)
  })
  await write(stage, ['new'])
  expect(await keysIn(stage)).toEqual([...left, 'new'])
  expect(stage.log('t', leaderOf(stage)).logStartOffset).toBe(offset)
})
