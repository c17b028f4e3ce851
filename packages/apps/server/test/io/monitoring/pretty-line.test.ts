import { expect, test } from '@jest/globals'
import { prettyLine } from '../../../src/io/monitoring/pretty-line.ts'

test('a JSON log line is formatted as text, without the fields that are the same in every line', () => {
  const line = JSON.stringify({ level: 40, time: '2026-01-02T03:04:05.678Z', node: 2, topic: 'a', msg: 'too late' })
  expect(prettyLine(line)).toMatch(/^\[\d\d:\d\d:05\.678\] .*WARN.*: .*too late.* \{"topic":"a"\}\n$/)
})

test('a line that is not a JSON log entry is returned unchanged', () => {
  expect(prettyLine('Segmentation fault')).toBe('Segmentation fault\n')
})
