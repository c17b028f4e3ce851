import { expect, test } from '@jest/globals'
import { TestCluster } from '../support/test-cluster.ts'

test("the leader's entries do not keep larger buffers in memory", async () => {
  const cluster = new TestCluster()
  await cluster.start(1, 2, 3)
  await cluster.untilReady()
  await cluster.createTopic(1, 'orders')
  const { entries } = await cluster.disks.get(cluster.activeId)!.load()
  await cluster.stop()
  const payloads = entries.filter(({ kind }) => kind === 'normal').map(({ data }) => data)
  expect(payloads.length).toBeGreaterThan(3)
  expect(payloads.map(({ buffer }) => buffer.byteLength)).toEqual(payloads.map(({ length }) => length))
})
