import { expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { ReplicaLoads } from '../../src/core/balance/replica-loads.ts'

const dir = (totalBytes: number, usableBytes: number, usedBytes: number) => ({
  totalBytes,
  usableBytes,
  usedBytes,
  replicas: []
})

test.each([
  ['excludes reserved blocks', [dir(250, 40, 12)], [52, 12]],
  ['counts a volume with two log dirs once', [dir(100, 60, 35), dir(100, 60, 35), dir(10, 5, 5)], [105, 40]],
  ['is complete if no space is free', [dir(100, 0, 95)], [95, 95]],
  ['is unknown if a log dir reports no size', [dir(100, 60, 35), dir(-1, -1, -1)], [undefined, undefined]]
])('the disk usage of a broker %s', (_, dirs, [diskBytes, usedBytes]) => {
  const loads = new ReplicaLoads()
  loads.note(BrokerId(1), { dirs, nowMs: 0 }, () => true)
  expect(loads.volumes(BrokerId(1))).toEqual({ diskBytes, usedBytes })
})

function report(loads: ReplicaLoads, second: number, sizes: Readonly<Record<number, number>>): void {
  const replicas = Object.entries(sizes).map(([index, bytes]) => ({ topic: 'orders', partition: Number(index), bytes }))
  const dirs = [{ totalBytes: -1, usableBytes: -1, usedBytes: -1, replicas }]
  loads.note(BrokerId(1), { dirs, nowMs: second * 1000 }, () => true)
}

const ratesOf = (loads: ReplicaLoads): number[] => [0, 1, 2, 3, 4].map((index) => loads.partition('orders', index).rate)

test("a partition has its topic's mean write rate until its own rate has been measured", () => {
  const loads = new ReplicaLoads()
  report(loads, 0, { 0: 0, 3: 0, 4: 9000 })
  expect(ratesOf(loads)).toEqual([0, 0, 0, 0, 0])
  // Partition 1 missed the first report, partition 2 missed both, and retention has shrunk partition 4.
  report(loads, 60, { 0: 6000, 1: 500, 3: 18_000, 4: 100 })
  expect(ratesOf(loads)).toEqual([100, 200, 200, 300, 200])
  expect(loads.partition('payments', 0).rate).toBe(0)
  report(loads, 120, { 1: 500 })
  expect(ratesOf(loads)[1]).toBe(0)
  loads.forgetTopic('orders')
  expect(ratesOf(loads)).toEqual([0, 0, 0, 0, 0])
})
