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
  ['counts reserved blocks as used for a broker of an earlier release', [dir(250, 40, -1)], [250, 210]],
  ['counts a volume with two log dirs once', [dir(100, 60, 35), dir(100, 60, 35), dir(10, 5, 5)], [105, 40]],
  ['is complete if no space is free', [dir(100, 0, 95)], [95, 95]],
  ['is unknown if a log dir reports no size', [dir(100, 60, 35), dir(-1, -1, -1)], [undefined, undefined]]
])('the disk usage of a broker %s', (_, dirs, [diskBytes, usedBytes]) => {
  const loads = new ReplicaLoads()
  loads.note(BrokerId(1), { dirs, nowMs: 0 }, () => true)
  expect(loads.volumes(BrokerId(1))).toEqual({ diskBytes, usedBytes })
})
