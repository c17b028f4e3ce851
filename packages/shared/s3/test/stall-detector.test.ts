import { expect, test } from '@jest/globals'
import { StallDetector } from '../src/stall-detector.ts'

const request = (progressMs: number | undefined) => ({ origin: 'http://store', progressMs })

function detectorWith(...progressMs: readonly (number | undefined)[]): StallDetector {
  const detector = new StallDetector()
  for (const ms of progressMs) detector.started(request(ms))
  return detector
}

test.each<[string, (number | undefined)[], boolean]>([
  ['no request is pending', [], false],
  ['a request has been silent for 5 s', [55_000], true],
  ['a request has been silent for less than 5 s', [55_001], false],
  ['another request is making progress', [0, 59_000], false],
  ['a rate-limited upload is waiting for its next chunk', [undefined], false]
])('decides whether the store has stalled in this case: %s', (_, progressMs, isStalled) => {
  expect(detectorWith(...progressMs).problem(60_000) !== undefined).toBe(isStalled)
})

test('a stall continues during a retry, and ends with the next response', () => {
  const detector = detectorWith(20_000)
  detector.ended(request(0), 'timed-out', 20_000)
  expect(detector.problem(20_100)).toContain('http://store has not responded')
  detector.ended(request(0), 'responded', 21_000)
  expect(detector.problem(25_500)).toBeUndefined()
})
