import { expect, test } from '@jest/globals'
import { parseConfigAmount, parseSpan } from '../../src/format/index.ts'

test.each([
  ['retention.ms', '7d', '604800000'],
  ['retention.ms', '1w', '604800000'],
  ['retention.ms', '2 weeks 1d', '1296000000'],
  ['retention.ms', '7 Days', '604800000'],
  ['retention.ms', '1h30m', '5400000'],
  ['retention.ms', '1.1 s', '1100'],
  ['retention.ms', '0s', '0'],
  ['retention.ms', '-1', '-1'],
  ['retention.ms', '9223372036854775807', '9223372036854775807'],
  ['log.retention.hours', '7d', '168'],
  ['offsets.retention.minutes', '2h', '120'],
  ['retention.bytes', '10GiB', '10737418240'],
  ['retention.bytes', '10Gi', '10737418240'],
  ['retention.bytes', '10 gb', '10000000000'],
  ['segment.bytes', '1.5MiB', '1572864'],
  ['segment.bytes', '512 bytes', '512'],
  ['leader.replication.throttled.rate', '50MiB/s', '52428800'],
  ['cleanup.policy', '7d', '7d'],
  ['retention.ms', '', '']
])('converts %s=%s to %s', (key, typed, value) => {
  expect(parseConfigAmount(key, typed)).toEqual({ value })
})

test.each([
  ['retention.ms', '3m', 'minutes or months; write 3min'],
  ['retention.ms', '3M', 'minutes or months'],
  ['retention.ms', '1y', 'vary in length'],
  ['retention.ms', '1,5h', 'such as 30 min'],
  ['retention.ms', '-7d', 'such as 30 min'],
  ['retention.ms', '10GiB', 'such as 30 min'],
  ['retention.ms', '0.1ms', 'whole number of milliseconds'],
  ['log.retention.hours', '90min', 'whole number of hours'],
  ['retention.bytes', '10g', 'write 10GB or 10GiB'],
  ['retention.bytes', '7d', 'such as 512 MiB'],
  ['retention.bytes', '1.000', 'such as 512 MiB']
])('rejects %s=%s', (key, typed, problem) => {
  expect(parseConfigAmount(key, typed)).toEqual({ problem: expect.stringContaining(problem) })
})

test('parses durations with several units only if the units are in descending order', () => {
  expect(['5m', '1 h 5 min', '1m2d', '1h1h', '1M', '1h ', '5'].map(parseSpan)).toEqual([
    300_000,
    3_900_000,
    ...Array.from({ length: 5 })
  ])
})
