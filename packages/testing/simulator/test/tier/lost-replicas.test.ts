// Tests recovery after the in-sync replicas of a tiered partition have been lost, and only the bucket has their records.
import { Offset } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { describe, expect, test } from '@jest/globals'
import type { Stage } from '../support/stage.ts'
import { keysIn, leaderOf, named, restoreElsewhere, startAll, stopAll, uploaded, write } from './histories.ts'
import { committedKeys, electStaleReplica, electUncleanly, Teller } from './recoveries.ts'
import { partitionOf, shortLocally, startTiered, tiered } from './tiered-stage.ts'

const old = named('old', 4)

async function withRecords(replicas: number, nodes = 3): Promise<Stage> {
  const stage = await startTiered({ 'broker.session.timeout.ms': 3000 }, nodes)
  await stage.createTopic('t', shortLocally, replicas)
  await write(stage, old)
  await uploaded(stage)
  return stage
}

async function wipe(stage: Stage, id: number): Promise<void> {
  const node = stage.cluster.node(id)
  node.kill()
  node.wipe()
  node.boot()
  await stage.until(() => stage.cluster.allServe)
}

async function removeFolders(stage: Stage): Promise<void> {
  await stopAll(stage)
  for (const { disk } of stage.cluster.nodes) {
    disk.intercept(undefined)
    if ((await disk.stat('/data/t-0')) !== undefined) await disk.removeDirectory('/data/t-0')
  }
}

const losses: Record<string, (stage: Stage) => Promise<void>> = {
  'the disk is wiped': async (stage) => {
    const id = leaderOf(stage)
    await wipe(stage, id)
    await electUncleanly(stage, id)
  },
  'the broker is abandoned': async (stage) => {
    const other = (leaderOf(stage) % 3) + 1
    stage.cluster.node(leaderOf(stage)).kill()
    await stage.until(() => partitionOf(stage, 't', other).leader === -1)
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [other] }] }]
    await stage.ask(AlterPartitionReassignmentsApi, { topics, timeoutMs: 10_000 }, { node: other })
    await electUncleanly(stage, other)
  },
  'the directory is moved away': async (stage) => {
    await removeFolders(stage)
    await startAll(stage)
  }
}

test.each(Object.keys(losses))(
  "when %s, the only replica waits until the bucket is available and then continues from the bucket's end offset",
  async (loss) => {
    const stage = await withRecords(1)
    stage.cluster.bucket.trouble.set('refused', 1)
    await losses[loss]!(stage)
    await stage.pass(10_000)
    const node = leaderOf(stage)
    expect(await stage.produce('t', { node })).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(stage.node(node).readiness.ready).toBe(true)
    expect(stage.node(node).tier!.reports()[0]!.problems[0]!.message).toMatch(
      /may lack records.*the bucket rejected the request/
    )

    stage.cluster.bucket.trouble.clear()
    await write(stage, ['new'])
    expect(await keysIn(stage)).toEqual([...old, 'new'])
    await stage.until(() => stage.log('t', node).tierEndOffset === 5)
    expect(await keysIn(await restoreElsewhere(stage))).toEqual([...old, 'new'])
  }
)

test("right after the election, ListOffsets returns the bucket's end offset", async () => {
  const stage = await withRecords(1)
  await losses['the disk is wiped']!(stage)
  const node = leaderOf(stage)
  await stage.until(() => partitionOf(stage, 't', node).leader === node)
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }]
  const response = await stage.ask(ListOffsetsApi, { replicaId: -1, topics, timeoutMs: 10_000 }, { node })
  expect(response!.topics[0]!.partitions[0]).toMatchObject({ errorCode: ErrorCode.NONE, offset: 4 })
})

test("if all three replicas lose their directories, they continue from the bucket's end offset, and each can become leader", async () => {
  const stage = await withRecords(3)
  await removeFolders(stage)
  await startAll(stage)
  await write(stage, ['new'])
  const first = leaderOf(stage)
  stage.cluster.node(first).kill()
  await stage.until(() => leaderOf(stage) > 0 && leaderOf(stage) !== first)
  expect(await keysIn(stage)).toEqual([...old, 'new'])
})

test('a restored topic that loses its replica still has the records that were uploaded after the restore', async () => {
  const stage = await restoreElsewhere(await withRecords(1, 1))
  await write(stage, ['later'])
  await stage.until(() => stage.log('t').tierEndOffset === 5, 600_000)
  await removeFolders(stage)
  await startAll(stage)
  await write(stage, ['new'])
  expect(await keysIn(stage)).toEqual([...old, 'later', 'new'])
})

test.each([1, 3])(
  'while the bucket is unreachable, an empty partition with %i replicas still accepts records after a restart',
  async (nodes) => {
    const stage = await startTiered({ 'min.insync.replicas': Math.min(nodes, 2) }, nodes)
    await stage.createTopic('t', tiered, nodes)
    await stage.pass(1000)
    stage.cluster.bucket.trouble.set('away', 1)
    await stopAll(stage)
    await startAll(stage)
    await write(stage, ['first'])
    expect(await keysIn(stage)).toEqual(['first'])
  }
)

describe('a replica that has some of the records', () => {
  const late = named('late', 4)

  async function withTwoReplicas(): Promise<Stage> {
    const stage = await startTiered({ 'broker.session.timeout.ms': 3000, 'min.insync.replicas': 1 }, 3)
    await stage.createTopic('t', tiered, 2)
    await write(stage, old)
    return stage
  }

  const uploadedUpTo = (stage: Stage, offset: number) =>
    stage.until(() => stage.log('t', leaderOf(stage)).tierEndOffset === offset)

  /** Starts the old leader, and makes it lead again. */
  async function switchBack(stage: Stage, first: number): Promise<void> {
    const second = leaderOf(stage)
    stage.cluster.node(first).boot()
    await stage.until(() => partitionOf(stage, 't', second).isr.length === 2)
    stage.cluster.node(second).kill()
    await stage.until(() => leaderOf(stage) === first)
  }

  test.each([false, true])(
    'waits for the bucket and continues after it (restarts while waiting: %s)',
    async (restarts) => {
      const stage = await withTwoReplicas()
      const first = await electStaleReplica(stage, async () => {
        await write(stage, [...late, 'lost'])
        await uploadedUpTo(stage, 8)
        stage.cluster.bucket.trouble.set('refused', 1)
      })
      const node = leaderOf(stage)
      if (restarts) {
        stage.cluster.node(node).kill()
        stage.cluster.node(node).boot()
      }
      await stage.pass(15_000)
      expect(await stage.produce('t', { node })).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
      stage.cluster.bucket.trouble.clear()
      await write(stage, ['new'])
      expect(await keysIn(stage)).toEqual([...old, ...late, 'new'])
      // A consumer that has read the lost record learns where the log diverges (KIP-320).
      expect(stage.log('t', node).endOffsetForEpoch(stage.log('t', node).epochForOffset(Offset(7)))?.endOffset).toBe(8)
      await switchBack(stage, first)
      expect(await keysIn(stage)).toEqual([...old, ...late, 'new'])
    }
  )

  test.each([
    ['commit', ['cut']],
    ['abort', []]
  ] as const)('a transaction keeps its outcome on all replicas if its marker is lost (%s)', async (end, cut) => {
    const stage = await withTwoReplicas()
    const teller = await Teller.start(stage, 'bank')
    const first = await electStaleReplica(stage, async () => {
      await teller.transact('cut', [{ topic: 't' }, { topic: 't' }], end)
      await uploadedUpTo(stage, 5)
    })
    await teller.transact('next', [{ topic: 't' }])
    expect(await committedKeys(stage)).toEqual([...old, ...cut, 'next'])
    await switchBack(stage, first)
    expect(await committedKeys(stage)).toEqual([...old, ...cut, 'next'])
  })

  test.each([false, true])(
    'continues after the bucket if it has lost its newest files (bucket down: %s)',
    async (isDown) => {
      const stage = await startTiered()
      await stage.createTopic('t', tiered)
      await write(stage, [...old, 'lost'])
      await uploadedUpTo(stage, 4)
      await stopAll(stage)
      const { disk } = stage.cluster.node(1)
      disk.intercept(undefined)
      for (const name of await stage.files('t'))
        if (Number.parseInt(name, 10) >= 2) await disk.remove(`/data/t-0/${name}`)
      if (isDown) stage.cluster.bucket.trouble.set('refused', 1)
      await startAll(stage)
      await stage.pass(10_000)
      stage.cluster.bucket.trouble.clear()
      await write(stage, ['new'])
      expect(await keysIn(stage)).toEqual([...old, 'new'])
    }
  )

  test.each([1, 2])('%i intact replicas do not need the bucket after a restart', async (replicas) => {
    const stage = await startTiered({ 'min.insync.replicas': 1 }, 3)
    await stage.createTopic('t', tiered, replicas)
    await write(stage, old)
    stage.cluster.bucket.trouble.set('away', 1)
    await stopAll(stage)
    await startAll(stage)
    await write(stage, ['new'])
    expect(await keysIn(stage)).toEqual([...old, 'new'])
  })
})
