import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { BodyMemory } from '../../src/serving/body-memory.ts'

const mebibyte = 1024 * 1024

function setUp(spareBytes = () => Infinity) {
  const time = new ManualTime()
  const memory = new BodyMemory(time, { sharedBytes: 10 * mebibyte, stepBytesMax: 50 * mebibyte, spareBytes })
  const open = () => {
    const end = new AbortController()
    return { ...memory.open(end.signal), end: () => end.abort() }
  }
  return { time, open }
}

test('a request waits while others hold the memory, unless it is small, and fails after ten seconds', async () => {
  const { time, open } = setUp()
  const [large, early, late, small] = [open(), open(), open(), open()]
  await large.take(50 * mebibyte)
  const failing = early.take(mebibyte)
  await small.take(1000)
  time.advance(5000)
  const succeeding = late.take(mebibyte)
  time.advance(5000)
  await expect(failing).rejects.toMatchObject({ status: 503 })
  expect(late.isWaiting()).toBe(true)
  large.end()
  await succeeding
  await expect(late.take(51 * mebibyte)).rejects.toMatchObject({ status: 413 })
})

test('requests that grow side by side all complete, within the shared memory plus one request', async () => {
  const { open } = setUp()
  let [held, peak] = [0, 0]
  const upload = async (): Promise<void> => {
    const request = open()
    for (let step = 0; step < 16; step++) {
      await request.take(mebibyte)
      peak = Math.max(peak, ++held)
    }
    held -= 16
    request.end()
  }
  await Promise.all(Array.from({ length: 40 }, upload))
  expect(peak).toBeLessThanOrEqual(11 + 16)
})

test('a large body is refused only while the rest of the broker leaves no room for it', async () => {
  let spareBytes = 0
  const { open } = setUp(() => spareBytes)
  const request = open()
  await request.take(10 * mebibyte)
  await expect(request.take(40 * mebibyte)).rejects.toMatchObject({ status: 503 })
  spareBytes = 40 * mebibyte
  await expect(request.take(40 * mebibyte)).resolves.toBeUndefined()
})
