import { expect, test } from '@jest/globals'
import { StatusLine } from '../../src/io/status-line.ts'

function statusLine(isTTY: boolean) {
  const written: string[] = []
  const output = { isTTY, columns: 10, write: (text: string) => written.push(text) > 0 }
  const clock = { nowMs: 0 }
  return { written, clock, line: new StatusLine(output, () => clock.nowMs) }
}

test('in a terminal, each status replaces the previous one and is truncated to the width', () => {
  const { written, line } = statusLine(true)
  line.show('0123456789')
  line.show('next')
  line.clear()
  line.clear()
  expect(written).toEqual(['\r\u001B[K012345678', '\r\u001B[Knext', '\r\u001B[K'])
})

test('outside a terminal, one status line is printed per minute', () => {
  const { written, line, clock } = statusLine(false)
  for (clock.nowMs = 0; clock.nowMs < 120_000; clock.nowMs += 2000) line.show(`at ${clock.nowMs}`)
  line.clear()
  expect(written).toEqual(['at 0\n', 'at 60000\n'])
})
