import { expect, test } from '@jest/globals'
import { StuckWatch, type WatermarkFacts } from '../../src/continuous/run/stuck-watermark.ts'

const START_MS = Date.UTC(2026, 0, 1, 12, 0, 7)

/** Each partition is its position and the watermark that it allows, in seconds after the start. */
type Moment = Partial<WatermarkFacts> & {
  readonly watermark: number
  readonly at: readonly (readonly [number, number])[]
}

function after(seconds: number, momentAt: (second: number) => Moment, watch = new StuckWatch()) {
  const results = Array.from({ length: seconds + 1 }, (_, second) => {
    const { watermark, at, ...facts } = momentAt(second)
    return watch.update({
      nowMs: 1000 * second,
      wallMs: START_MS + 1000 * second,
      watermarkMs: START_MS + 1000 * watermark,
      latenessMs: 0,
      partitions: at.map(([position, allows], partition) => ({
        place: { topic: 'clicks', partition },
        position,
        allowsMs: START_MS + 1000 * allows
      })),
      lateUpstream: undefined,
      hasState: true,
      ...facts
    })
  })
  return results.at(-1)!
}

const silentPartition = (second: number): Moment => ({
  watermark: 0,
  at: [
    [second, 1 + second],
    [1, 0]
  ]
})

test.each<[string, (second: number) => Moment]>([
  [
    'steady input',
    (second) => ({
      watermark: second,
      at: [
        [second, second + 1],
        [second, second]
      ]
    })
  ],
  ['input that is silent as a whole', () => ({ watermark: 0, at: [[5, 0]] })],
  [
    'an idle partition that no longer counts',
    (second) => ({
      watermark: second,
      at: [
        [second, second],
        [0, -Infinity]
      ]
    })
  ],
  ['a stream without state', (second) => ({ ...silentPartition(second), hasState: false })],
  ['times that are cut to the hour', (second) => ({ watermark: -7, at: [[second, -7]] })],
  [
    'a partition that has caught up',
    (second) =>
      second < 90
        ? silentPartition(second)
        : {
            watermark: second,
            at: [
              [second, second],
              [2, second]
            ]
          }
  ]
])('the watermark is not stuck with %s', (_, momentAt) => {
  expect(after(100, momentAt)).toEqual({ watermarkStuckSeconds: 0 })
})

test.each<[string, number, (second: number) => Moment]>([
  ['partition clicks-1', 100, silentPartition],
  [
    'partition clicks-2',
    100,
    (second) => ({
      watermark: second - 600,
      at: [
        [0, -Infinity],
        [second, second],
        [second, second - 600]
      ]
    })
  ],
  ['stand still', 99, (second) => ({ watermark: 0, at: [[second, 0]] })],
  ['the query parsed', 100, () => ({ watermark: 0, at: [[5, 0]], lateUpstream: 'parsed' })]
])('a stuck watermark is blamed on: %s', (cause, seconds, momentAt) => {
  expect(after(100, momentAt)).toEqual({
    watermarkStuckSeconds: seconds,
    watermarkStuckBy: expect.stringContaining(cause)
  })
})

test('a restart does not end the wait', () => {
  expect(after(1, silentPartition, new StuckWatch(300)).watermarkStuckSeconds).toBe(301)
})
