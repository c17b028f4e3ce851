import { expect, test } from '@jest/globals'
import {
  divergenceOf,
  type History,
  historyAfter,
  historyText,
  isForeign,
  parseForks,
  parseHistory,
  withConfirmed,
  withSaved
} from '../../../src/connectors/postgres/history.ts'

const history: History = { systemId: '7592000000000000123', timeline: 1, quietLsn: 100, readUntilMs: 5 }

test('a history is stored exactly, and ignored if the LSN of its offset was edited', () => {
  const full = {
    ...history,
    confirmed: [200, 150],
    saved: [120],
    witness: { commitLsn: 90, timeUs: 1_799_000_000_000_001 }
  }
  expect(parseHistory(historyText(full, 200), 200)).toEqual(full)
  expect(parseHistory(historyText(history, 200), 200)).toEqual(history)
  expect(parseHistory(historyText(full, 200), 300)).toBeUndefined()
})

test('a position is foreign unless it is remembered', () => {
  const quiet = Array.from({ length: 40 }, (_, at) => 120 + 10 * at)
  const known = quiet.reduce(withConfirmed, withSaved({ ...history, witness: { commitLsn: 90, timeUs: 1 } }, 110))
  const foreign = (...all: number[]) => all.filter((lsn) => isForeign(known, lsn))
  expect(foreign(90, 96, 100, 104, 110, 124, 400, 404)).toEqual([96, 104, 124, 404])
  const later = quiet.map((lsn) => lsn + 1000).reduce(withConfirmed, withSaved(known, 420, 400))
  expect([390, 400, 410, 420, 430].filter((lsn) => isForeign(later, lsn))).toEqual([390, 430])
  // After a return to a copy, the latest position is not the highest.
  expect(isForeign(withConfirmed(known, 104), 104)).toBe(false)
})

test('a keepalive means that everything is read only between transactions', () => {
  const keepalive = { tag: 'keepalive', lsn: 400, wantsReply: false } as const
  const begun = historyAfter(history, { tag: 'begin', commitLsn: 300, txId: 1, timeUs: 7000 }, 50)
  expect(historyAfter(begun, keepalive, 60)).toEqual({
    ...history,
    readUntilMs: 7,
    witness: { commitLsn: 300, timeUs: 7000 }
  })
  const ended = historyAfter(begun, { tag: 'commit', lsn: 340 }, 60)
  expect(historyAfter(ended, keepalive, 70)).toMatchObject({ quietLsn: 340, readUntilMs: 70 })
})

test.each([
  ['after the position', '1\t0/FF\tno recovery target specified\n', 200, undefined],
  ['after the last transaction', '1\t0/80\treason\n', 100, undefined],
  ['before the last transaction', '1\t0/50\treason\n', 70, expect.stringContaining('lacks transactions')],
  ['before the slot', '1\t0/80\treason\n', 150, expect.stringContaining('was recreated')],
  ['from another timeline', '2\t0/FF\treason\n', 100, expect.stringContaining('does not continue')]
])('judges a timeline that forks %s', (_, file, confirmedLsn, expected) => {
  const server = { systemId: history.systemId, timeline: 3, forks: parseForks(file) }
  expect(divergenceOf(history, 200, server, confirmedLsn)).toEqual(expected)
})
