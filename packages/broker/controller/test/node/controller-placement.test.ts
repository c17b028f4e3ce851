import { expect, test } from '@jest/globals'
import { BrokerId, silentLogger } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { MetadataStore } from '@gregor/metadata'
import type { RaftStatus } from 'raft-ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { ControllerPlacement } from '../../src/node/controller-placement.ts'

/**
 * Node 1, in site "c", is the active controller. Nodes 2 and 3 are voters in sites "b" and "a". Node 4 does not vote.
 */
function activeIn(preferred: string) {
  const entries = { 'node.id': '1', 'broker.rack': 'c/1', 'gregor.leader.racks': preferred }
  const time = new ManualTime()
  const [silent, successors] = [new Set<number>(), [] as number[]]
  const warnings: unknown[] = []
  const members = [1, 2, 3, 4].map((id) => ({ id, learner: id === 4, matchIndex: 10 }))
  new ControllerPlacement({
    nodeId: BrokerId(1),
    config: parseBrokerConfig(new Map(Object.entries(entries))).config,
    image: new MetadataStore(),
    raft: {
      status: { members } as unknown as RaftStatus,
      handOver: (rank) => void successors.push(...[2, 3, 4].filter((id) => rank!(id) < Infinity))
    },
    reportedRack: (id) => ['b/1', 'a/1', 'a/2'][id - 2],
    detector: { hasRespondedSince: (id) => !silent.has(id) },
    clock: time,
    scheduler: time,
    logger: { ...silentLogger, warn: (fields) => void warnings.push(fields) }
  }).setActive(true)
  return { time, silent, successors, warnings }
}

test('transfers the active controller to the voter in the most preferred site once that voter has passed two health checks', () => {
  const { time, successors } = activeIn('a,b')
  time.advance(9_000)
  expect(successors).toEqual([])
  time.advance(1_000)
  expect(successors).toEqual([3])
})

test('chooses the next site if the voter in the most preferred site does not respond', () => {
  const { time, silent, successors } = activeIn('a,b')
  silent.add(3)
  time.advance(10_000)
  expect(successors).toEqual([2])
})

test.each(['', 'c,a', 'd'])('the active controller does not move if the preferred racks are "%s"', (preferred) => {
  const { time, successors } = activeIn(preferred)
  time.advance(60_000)
  expect(successors).toEqual([])
})

test('doubles the pause between transfers if the controller keeps ending up on the same node', () => {
  const { time, successors } = activeIn('a')
  time.advance(600_000)
  expect(successors).toHaveLength(7)
})

test('warns once about each gregor.leader.racks entry that matches no node', () => {
  const { time, warnings } = activeIn('c,rome,a/2,a/3')
  time.advance(60_000)
  expect(warnings).toEqual([{ rack: 'rome' }, { rack: 'a/3' }])
})
