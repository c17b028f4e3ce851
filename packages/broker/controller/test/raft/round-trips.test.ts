import { expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { FailureDetector } from '@gregor/rpc'
import type { RaftMessage } from 'raft-ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { FastCampaigns } from '../../src/raft/fast-campaigns.ts'
import { QuorumLiveness } from '../../src/raft/quorum-liveness.ts'

const heartbeat = { type: 'heartbeat', from: 1, to: 2 } as RaftMessage
const response = { type: 'heartbeatResponse', from: 2, to: 1 } as RaftMessage

test('heartbeats measure the round trip, except when a response could belong to an earlier heartbeat', () => {
  const [time, detector] = [new ManualTime(), new FailureDetector()]
  const liveness = new QuorumLiveness(time, detector)
  liveness.roleChanged({ leaderId: 1, role: 'leader', term: 1 })
  const steps = [
    [0, heartbeat],
    [70, heartbeat],
    [10, response],
    [65, heartbeat],
    [5, response],
    [75, response]
  ] as const
  const exchange = [
    [100, heartbeat],
    [80, response]
  ] as const
  for (const [waitMs, message] of [...steps, ...exchange, ...exchange]) {
    time.advance(waitMs)
    if (message === heartbeat) liveness.sent(message)
    else liveness.heard(message)
  }
  expect(detector.roundTrips(time.monotonicMs())).toEqual(new Map([[2, 80]]))
  expect(detector.roundTrips(time.monotonicMs() + 60_000)).toEqual(new Map([[2, undefined]]))
  expect(liveness.timeoutFactor(1000)).toBeCloseTo(1.32)
})

test('a voter in a high-latency quorum gives the previous candidate four round trips to win the election', () => {
  const [time, detector] = [new ManualTime(), new FailureDetector()]
  detector.measured(BrokerId(1), 80, 0)
  const [startMs, campaignsMs] = [time.monotonicMs(), [] as number[]]
  const campaign = (): void => void campaignsMs.push(time.monotonicMs() - startMs)
  const random = { int: () => 0 } as never
  const quorum = { id: 3, voters: () => [1, 2, 3], hasLeader: () => false }
  new FastCampaigns({ ...quorum, campaign, detector, scheduler: time, random }).replace(1)
  time.advance(800)
  expect(campaignsMs).toEqual([8 + 40 + 320, 368 + 20 + 320])
})
