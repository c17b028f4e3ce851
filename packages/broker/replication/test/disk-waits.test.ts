import { expect, jest, test } from '@jest/globals'
import { RESUMED_BYTES_MAX } from '../src/requests/disk-waits.ts'
import { p0, SimCluster, topicId } from './support/sim-cluster.ts'

const entries = [{ topicId, partition: p0, records: Buffer.alloc(Math.ceil(RESUMED_BYTES_MAX / 4)) }]

/** Makes 100 requests wait for the leader's disk. Four of them can resume at a time. */
async function withWaitingRequests() {
  const cluster = await SimCluster.start()
  const { manager } = cluster.node(1)
  expect(manager.waitForDisk(entries)).toBeUndefined()
  const backlog = jest.spyOn(cluster.log(1), 'hasWriteBacklog', 'get').mockReturnValue(true)
  const resumed: number[] = []
  for (let request = 0; request < 100; request++) void manager.waitForDisk(entries)!.then(() => resumed.push(request))
  await cluster.advance(100)
  expect(resumed).toEqual([])
  return { cluster, backlog, resumed }
}

test('requests resume in order, a few at a time, while the disk has no backlog', async () => {
  const { cluster, backlog, resumed } = await withWaitingRequests()
  backlog.mockImplementation(() => resumed.length > 0)
  await cluster.advance(100)
  expect(resumed).toEqual([0, 1, 2, 3])
  backlog.mockReturnValue(false)
  await cluster.advance(200)
  expect(resumed).toEqual(Array.from({ length: 100 }, (_, request) => request))
})

test('requests stop waiting when the disk is full', async () => {
  const { cluster, resumed } = await withWaitingRequests()
  jest.spyOn(cluster.log(1), 'room', 'get').mockReturnValue('full')
  await cluster.advance(200)
  expect(resumed).toHaveLength(100)
})

test('requests stop waiting when the broker no longer leads the partition', async () => {
  const { cluster, resumed } = await withWaitingRequests()
  cluster.failDisk(1)
  cluster.append(1, ['a'])
  await cluster.advance(1000)
  expect(resumed).toHaveLength(100)
})

test('requests stop waiting for a backlog that lasts ten seconds, but wait for the next one', async () => {
  const { cluster, backlog, resumed } = await withWaitingRequests()
  await cluster.advance(9800)
  expect(resumed).toEqual([])
  await cluster.advance(300)
  expect(resumed).toHaveLength(100)
  const waits = [true, false, true].map((hasBacklog) => {
    backlog.mockReturnValue(hasBacklog)
    return cluster.node(1).manager.waitForDisk(entries) !== undefined
  })
  expect(waits).toEqual([false, false, true])
})
