import { Offset, ProducerId } from '@gregor/base'
import { kinds } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import {
  copy,
  cut,
  finish,
  mirrorLogOf,
  moveMirror,
  promote,
  sourceBatch,
  startMirror,
  startWithLink
} from '../support/mirrors.ts'
import { type SimCluster, topicId, valuesIn } from '../support/sim-cluster.ts'

const endsOf = (cluster: SimCluster): number[] => [...cluster.nodes.keys()].map((id) => cluster.log(id).logEndOffset)

/** Starts a mirror of a topic whose first four records were restored from the bucket. */
async function startRestored(): Promise<SimCluster> {
  const cluster = await startWithLink()
  cluster.setSettings('orders', { 'remote.storage.enable': true })
  const partitions = [{ startOffset: 0, endOffset: 4, epochs: [[3, 0] as const] }]
  cluster.controller.commit([kinds.origins.record(topicId, { epoch: 1003, partitions })])
  moveMirror(cluster, 'copying', { addedEpochs: 1200 })
  await cluster.settle()
  return cluster
}

test('a restored topic keeps the records that it has copied since the restore, even though their epochs are older', async () => {
  const cluster = await startRestored()
  await copy(cluster, sourceBatch(4, 3, 'a b'))
  await cluster.kill(2)
  await cluster.boot(2)
  moveMirror(cluster, 'copying', { addedEpochs: 1 })
  await cluster.settle()
  expect(endsOf(cluster)).toEqual([6, 6, 6])
  await promote(cluster, 6, 3)
  const read = await cluster.log(1).read(Offset(4), { maxBytes: 1000, upTo: Offset(6), minOneBatch: true })
  expect(valuesIn(read.records)).toEqual(['4:a', '5:b'])
})

test('truncating a restored topic does not cause its records to be restored again', async () => {
  const cluster = await startRestored()
  await cut(cluster, 2)
  expect(endsOf(cluster)).toEqual([2, 2, 2])
})

test('all replicas remember aborted transactions that span a truncation point, until the log is truncated to an earlier offset', async () => {
  const cluster = await startMirror()
  await copy(cluster, sourceBatch(0, 3, 'a'), sourceBatch(1, 3, 'b'), sourceBatch(2, 3, 'c'))
  const aborted = { producerId: ProducerId(7), firstOffset: Offset(0) }
  const stored = () => [1, 2, 3].map((id) => cluster.log(id).mirror.history.cutTransactions)
  await finish(cluster, mirrorLogOf(cluster).cut(Offset(2), [aborted]))
  moveMirror(cluster, 'copying', { addedEpochs: 1 })
  await cluster.settle()
  expect(stored()).toEqual([1, 2, 3].map(() => [{ ...aborted, cutOffset: 2 }]))
  await cut(cluster, 1)
  expect(stored()).toEqual([[], [], []])
})

test.each([
  { start: 0, isPromoted: false, bucketEpoch: 3, end: 0 },
  { start: 2, isPromoted: false, bucketEpoch: 3, end: 2 },
  { start: 0, isPromoted: true, bucketEpoch: 3, end: 0 },
  { start: 0, isPromoted: true, bucketEpoch: 1101, end: 4 }
])(
  'an emptied mirror resumes after the records in the bucket only if those records were not truncated: %j',
  async (scenario) => {
    const cluster = await startMirror({ brokers: 1 })
    cluster.setSettings('orders', { 'remote.storage.enable': true })
    await copy(cluster, sourceBatch(0, 3, 'a b c d'))
    await cut(cluster, 0)
    await finish(cluster, mirrorLogOf(cluster).setLogStart(Offset(scenario.start)))
    if (scenario.isPromoted) await promote(cluster, 0, -1)
    cluster.tierRemainsOf = async () => ({
      startOffset: 0,
      endOffset: 4,
      epochs: [[scenario.bucketEpoch, 0]],
      deletedBefore: 0,
      cutTransactions: []
    })
    await cluster.kill(1)
    await cluster.boot(1)
    expect([cluster.image.leader, ...endsOf(cluster)]).toEqual([1, scenario.end])
  }
)
