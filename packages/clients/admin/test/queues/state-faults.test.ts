import { expect, test } from '@jest/globals'
import type { Cluster } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { stateFaults } from '../../src/queues/state-faults.ts'

const offset = (partition: number, errorCode: number) => ({
  topic: 'jobs',
  partition,
  startOffset: null,
  lag: null,
  errorCode
})

test('names the partitions whose state cannot be read', async () => {
  const offsets = [offset(0, ErrorCode.NONE), offset(1, ErrorCode.COORDINATOR_NOT_AVAILABLE)]
  expect(await stateFaults({} as Cluster, 'mail', offsets.slice(0, 1))).toEqual([])
  expect(await stateFaults({} as Cluster, 'mail', offsets)).toEqual([
    {
      level: 'problem',
      what: expect.stringMatching(/^group mail cannot deliver messages: its state for jobs-1 cannot be read/),
      todo: expect.stringContaining('__share_group_state')
    }
  ])
})
