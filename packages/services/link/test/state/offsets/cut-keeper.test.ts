import { expect, test } from '@jest/globals'
import type { Cluster } from '@gregor/client'
import type { LinkChange } from '@gregor/metadata'
import type { LinkContext } from '../../../src/parts.ts'
import type { PartitionReport } from '../../../src/reports.ts'
import { CutKeeper, type Survey } from '../../../src/state/offsets/cut-keeper.ts'
import { tiedTopics } from '../../../src/state/offsets/cut-plan.ts'
import type { Reading } from '../../../src/state/offsets/readings.ts'
import { mirrorTopic } from '../../support/state.ts'

type Ends = Record<string, number>

const statesOf = (ends: Ends) =>
  new Map(Object.entries(ends).map(([name, end]) => [name, { topicId: `${name}-id`, ends: [end], leaderEpochs: [0] }]))

function readingOf(endsMs: number, ends: Ends, later?: Ends): Reading {
  const kind = later === undefined ? 'exact' : 'inexact'
  return {
    atMs: endsMs,
    endsMs,
    kind,
    groups: new Map(),
    topics: statesOf(ends),
    laterTopics: later && statesOf(later)
  }
}

function surveyOf(copied: Ends, transactional = Object.keys(copied)): Survey {
  const reportOf = (committedOffset: number) => ({ isVerified: true, committedOffset }) as PartitionReport
  return {
    link: 'dr',
    atMs: 5000,
    tookMs: 0,
    mirrors: new Map(Object.keys(copied).map((name) => [name, mirrorTopic(name, 1)])),
    reports: new Map(Object.entries(copied).map(([name, end]) => [`${name}-0`, reportOf(end)])),
    cuts: new Map(transactional.map((name) => [name, undefined])),
    epochSums: new Map(),
    storesCuts: true,
    isAwaited: () => true
  }
}

/** A source in which each topic has one partition with these transactional producers. */
function sourceOf(producers: Record<string, number[]>, errorCode = 0): Cluster {
  const describe = ({ name }: { name: string }) => {
    const activeProducers = producers[name]!.map((producerId) => ({ producerId, coordinatorEpoch: 0 }))
    return { name, partitions: [{ errorCode, activeProducers }] }
  }
  const partitions = [{ partitionIndex: 0, leaderId: 1 }]
  return {
    metadata: async (names: string[]) => ({ topics: names.map((name) => ({ name, errorCode: 0, partitions })) }),
    broker: async () => ({
      request: async (_: unknown, { topics }: { topics: [] }) => ({ topics: topics.map(describe) })
    })
  } as unknown as Cluster
}

function keeperOf(changes: LinkChange[] = []): CutKeeper {
  const clock = { monotonicMs: () => 5000, wallMs: () => 5000 }
  const change = async (one: LinkChange) => void changes.push(one)
  return new CutKeeper({
    image: { cuts: { get: () => undefined } },
    clock,
    nodeId: 1,
    change
  } as unknown as LinkContext)
}

async function cutsOf(waiting: Reading[], survey: Survey, source: Cluster | false = false) {
  const { cuts } = await keeperOf().advance(waiting, survey, source)
  return Object.fromEntries(Array.from(cuts, ([name, cut]) => [name, cut?.ends[0]]))
}

test('topics are tied through any chain of shared producers', () => {
  const producers = Object.entries({ a: [1], b: [2], c: [3], d: [2, 1] }).map(
    ([name, ids]) => [name, new Set(ids)] as const
  )
  expect(tiedTopics(['a', 'b', 'c', 'd', 'e'], new Map(producers))).toEqual([['b', 'a', 'd'], ['c'], ['e']])
})

const waiting = [readingOf(0, { a: 1, b: 0, c: 1 }), readingOf(1000, { a: 2, b: 2, c: 2 })]

test('a lagging topic holds back only the topics that share its producers, even if its mirror has seen none', async () => {
  const survey = surveyOf({ a: 2, b: 0, c: 2 }, ['a', 'c'])
  expect(await cutsOf(waiting, survey, sourceOf({ a: [7], b: [7], c: [8] }))).toEqual({ a: 1, c: 2 })
  expect(await cutsOf(waiting, survey, sourceOf({ a: [7], b: [], c: [8] }))).toEqual({ a: 2, c: 2 })
})

test('a topic that has no mirror yet holds back the topics that share its producers', async () => {
  const source = sourceOf({ a: [7], b: [7], c: [8] })
  expect(await cutsOf(waiting, surveyOf({ a: 2, c: 2 }), source)).toEqual({ a: 1, c: 2 })
})

test('all topics wait for a lagging one if the source does not name its producers', async () => {
  const source = sourceOf({ a: [], b: [], c: [] }, 29)
  expect(await cutsOf(waiting, surveyOf({ a: 2, b: 0, c: 2 }), source)).toEqual({ a: 1, b: 0, c: 1 })
})

test('an inexact cut counts once the mirrors have the later ends, and a plain reading never does', async () => {
  const inexact = [readingOf(0, { a: 3 }, { a: 5 })]
  expect(await cutsOf(inexact, surveyOf({ a: 4 }))).toEqual({ a: undefined })
  expect(await cutsOf(inexact, surveyOf({ a: 5 }))).toEqual({ a: 3 })
  expect(await cutsOf([{ ...inexact[0]!, kind: 'plain' }], surveyOf({ a: 5 }))).toEqual({ a: undefined })
})

test('an inexact cut is stored with the ends that the offsets rely on', async () => {
  const changes: LinkChange[] = []
  const keeper = keeperOf(changes)
  const readings = [readingOf(0, { a: 1 }, { a: 2 }), readingOf(2000, { a: 3 }, { a: 5 })]
  await keeper.store(await keeper.advance(readings, surveyOf({ a: 5 }), false), readings[0])
  expect(changes).toMatchObject([{ cuts: [{ topicId: 'a-id', atMs: 2000, ends: [3], floors: [1], isExact: false }] }])
})
