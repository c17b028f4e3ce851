import { expect, test } from '@jest/globals'
import type { LinkRow, MirrorRow } from '@gregor/console-api/responses'
import { failoverOf, nextSteps, secondsText } from '../../../src/areas/links/facts.ts'

const mirror = (state: MirrorRow['state'], lostSeconds: number | null = null) => ({ state, lostSeconds }) as MirrorRow

test.each([
  [null, 'Unknown'],
  [0.001, '0.1 s'],
  [1.21, '1.3 s'],
  [59.2, '60 s'],
  [7200, '7,200 s (2 h)']
])('a recovery point of %s seconds is shown as %s', (seconds, text) => {
  expect(secondsText(seconds)).toBe(text)
})

test('the data loss from a failover is the maximum across its topics, and is unknown if it is unknown for any topic', () => {
  const mirrors = [mirror('promoted'), mirror('failed-over', 7), mirror('failed-over', 2), mirror('copying')]
  expect(failoverOf({ mirrors })).toEqual({ topics: 2, lostSeconds: 7 })
  expect(failoverOf({ mirrors: [...mirrors, mirror('failed-over')] })).toEqual({ topics: 3, lostSeconds: null })
  expect(failoverOf({ mirrors: [mirror('promoted')] })).toBeUndefined()
})

test.each([
  ['running', [], 0, 'delete'],
  ['running', ['copying'], 1, 'acknowledge promote failover'],
  ['paused', ['paused'], 0, 'resume promote failover'],
  ['running', ['paused', 'promoted'], 0, 'resume promote failover reverse'],
  ['running', ['stopped'], 0, 'promote failover'],
  ['ended', ['failed-over'], 0, 'reverse delete']
] as const)('a %s link with %j mirrors and %i incidents suggests %s', (state, states, incidents, commands) => {
  const link = {
    name: 'dr',
    state,
    bootstrap: ['a:1', 'b:1'],
    mirrors: states.map((one) => mirror(one)),
    incidents: Array.from({ length: incidents })
  } as unknown as LinkRow
  const lines = nextSteps(link, 'here:1').map(([, line]) => line)
  expect(lines.map((line) => line.split(' ')[2]).join(' ')).toBe(commands)
  for (const line of lines)
    expect(line).toMatch(line.includes('reverse') ? /--source here:1 --bootstrap a:1,b:1$/ : /--bootstrap here:1$/)
})
