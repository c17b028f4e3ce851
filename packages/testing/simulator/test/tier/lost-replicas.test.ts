// Tests recovery after all replicas of a tiered partition have been lost and only the bucket still has the records.
import { ErrorCode } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { expect, test } from '@jest/globals'
import type { Stage } from '../support/stage.ts'
import {
  keysIn,
  leaderOf,
  named,
  restoreAll,
  restoreElsewhere,
  settled,
  startAll,
  startElsewhere,
  stopAll,
  uploaded,
  write
} from './histories.ts'
import { endTransaction, newProducer, partitionOf, send, shortLocally, startTiered, tiered } from './tiered-stage.ts'

const old = named('old', 4)

async function withRecords(replicas: number, nodes = 3): Promise<Stage> {
  const stage = await startTiered({ 'broker.session.timeout.ms': 3000 }, nodes)
  await stage.createTopic('t', shortLocally, replicas)
  await write(stage, old)
  await uploaded(stage)
  return stage
}

async function electUncleanly(stage: Stage, node: number): Promise<void> {
  const topicPartitions = [{ topic: 't', partitions: [0] }]
  await stage.ask(ElectLeadersApi, { electionType: 1, topicPartitions, timeoutMs: 10_000 }, { node })
  await stage.until(() => leaderOf(stage) > 0)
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
      /empty log.*the bucket rejected the request/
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

test.each([
  [
    true,
    [/transaction that starts at offset 0 may be incomplete: its records from offset 1 onward/, /other partitions/]
  ],
  [false, [/other partitions/]]
])(
  'a restore warns about a transaction that is only partly in the bucket (committed: %s)',
  async (committed, remarks) => {
    const stage = await startTiered()
    await stage.createTopic('t', tiered)
    const producer = await newProducer(stage, 'payments')
    await send(stage, producer)
    await send(stage, producer, 1)
    await endTransaction(stage, producer, committed)
    await stage.until(() => stage.log('t').tierEndOffset === 1)
    const next = await startElsewhere(stage)
    const { topics } = await settled(next, next.node().tier!.recovery.restore(restoreAll))
    expect(topics[0]!.remarks).toEqual(remarks.map((remark) => expect.stringMatching(remark)))
  }
)
