import { expect, test } from '@jest/globals'
import { startIn } from '../../src/lag/member-starts.ts'
import { OffsetLookups } from '../../src/lag/offset-lookups.ts'

const client = { topicId: 'id', partition: 0, clientId: 'rdkafka', clientHost: '/10.0.0.1' }
const NOW_MS = 100_000

type Lookup = [atMs: number, connection: number, offset: number]

function startOf(lookups: readonly Lookup[], assignedAtMs: number | undefined): number | undefined {
  let nowMs = 0
  const leader = new OffsetLookups({ wallMs: () => nowMs, monotonicMs: () => nowMs })
  for (const [atMs, connection, offset] of lookups) {
    nowMs = atMs
    leader.note(client, connection, offset)
  }
  nowMs = NOW_MS
  return startIn(leader.of(client), assignedAtMs && NOW_MS - assignedAtMs)?.offset
}

const later = (connectionOf: (index: number) => number): Lookup[] =>
  Array.from({ length: 20 }, (_, index) => [20_000 + 2000 * index, connectionOf(index), 500 + index])

test.each<[string, Lookup[], number | undefined]>([
  ['is the first offset that it looked up', [[10_100, 1, 0]], 0],
  [
    'ignores an earlier consumer with the same client id',
    [
      [5000, 1, 0],
      [10_100, 2, 500]
    ],
    500
  ],
  [
    'ignores a later consumer with the same client id',
    [
      [10_100, 1, 0],
      [15_000, 2, 500]
    ],
    0
  ],
  ['ignores its own later queries for the end offset', [[10_100, 1, 0], ...later(() => 1)], 0],
  [
    'is unknown if it looked up both ends of the log',
    [
      [10_100, 1, 500],
      [10_110, 1, 0]
    ],
    undefined
  ],
  [
    'is unknown if later consumers have evicted its lookup',
    [[10_100, 1, 0], ...later((index) => index + 2)],
    undefined
  ],
  ['is unknown if the leader has seen no lookup', [], undefined]
])('the offset at which a member started %s', (_, lookups, expected) => {
  expect(startOf(lookups, 10_000)).toBe(expected)
})

test('if the time of the assignment is unknown, the start offset of a member is known only if all lookups returned the same offset', () => {
  expect(
    startOf(
      [
        [1000, 1, 7],
        [9000, 2, 7]
      ],
      undefined
    )
  ).toBe(7)
  expect(
    startOf(
      [
        [1000, 1, 7],
        [9000, 2, 8]
      ],
      undefined
    )
  ).toBeUndefined()
})
