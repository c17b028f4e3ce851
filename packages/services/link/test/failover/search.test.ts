import { expect, test } from '@jest/globals'
import type { CommandContext } from '../../src/commands/context.ts'
import { type Place, withTakeoverCuts } from '../../src/failover/search.ts'

const takeoverPoints = [{ offset: 28 }, { offset: 49 }]
const mirrors = new Map<string, object>([
  ['adopted', { takeoverPoints, takeoverAtMs: 1000 }],
  ['copied', {}]
])
const context = { image: { mirrors } } as unknown as CommandContext

const place = (topicId: string, partition: number, fields: Partial<Place> = {}): Place =>
  ({ topicId, partition, report: { endOffset: 60 }, ...fields }) as Place
const cutsOf = (...places: Place[]) => withTakeoverCuts(context, places, () => true).map(({ cut }) => cut)

test('a reversed topic is cut where the other cluster took over, until all its partitions have caught up', () => {
  const caughtUp = { completeMs: 2000 }
  expect(cutsOf(place('adopted', 0), place('adopted', 1, caughtUp))).toMatchObject([
    { end: 28, isExact: true },
    { end: 49, isExact: true }
  ])
  expect(cutsOf(place('adopted', 0, caughtUp), place('adopted', 1, caughtUp))).toEqual([undefined, undefined])
  expect(cutsOf(place('copied', 0))).toEqual([undefined])
})

test('a stored cut stays, and the takeover points are not exact beside it', () => {
  const cut = { end: 55, floor: 55, isExact: true, atMs: 3000 }
  expect(cutsOf(place('adopted', 0), place('copied', 0, { cut }))).toMatchObject([{ end: 28, isExact: false }, cut])
})
