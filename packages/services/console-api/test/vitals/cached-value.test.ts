import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { CachedValue } from '../../src/vitals/cached-value.ts'

function setUp() {
  const time = new ManualTime()
  const readings: { resolve: (value: string) => void; reject: (error: Error) => void }[] = []
  const read = () => new Promise<string>((resolve, reject) => readings.push({ resolve, reject }))
  return { time, readings, cached: new CachedValue({ clock: time, scheduler: time }, 1000, read) }
}

test('viewers share a value while it is fresh, but get an error if a refresh fails', async () => {
  const { time, readings, cached } = setUp()
  const both = Promise.all([cached.get(), cached.get()])
  readings[0]!.resolve('a')
  expect([...(await both), await cached.get()]).toEqual([{ value: 'a' }, { value: 'a' }, { value: 'a' }])
  expect(readings).toHaveLength(1)
  time.advance(1000)
  const next = cached.get()
  readings[1]!.reject(new Error('gone'))
  expect(await next).toEqual({ failure: 'gone' })
})

test('while a refresh is hanging, no new refresh is started, and callers get the previous value for a limited time', async () => {
  const { time, readings, cached } = setUp()
  const first = cached.get()
  readings[0]!.resolve('a')
  await first
  time.advance(1000)
  const bridged = cached.get()
  time.advance(2500)
  expect(await bridged).toEqual({ value: 'a' })
  time.advance(15_000)
  expect(await cached.get()).toEqual({ failure: 'no response yet', isUnknown: true })
  expect(readings).toHaveLength(2)
})

test('while a refresh is hanging, `current` returns a cached failure but not a cached value', async () => {
  const { time, readings, cached } = setUp()
  const afterSlowRefresh = () => {
    time.advance(1000)
    const pending = cached.current()
    time.advance(2500)
    return pending
  }
  const first = cached.current()
  readings[0]!.resolve('a')
  expect(await first).toEqual({ value: 'a' })
  expect(await afterSlowRefresh()).toEqual({ failure: 'no response yet', isUnknown: true })
  readings[1]!.reject(new Error('timed out'))
  await Promise.resolve()
  expect(await afterSlowRefresh()).toEqual({ failure: 'timed out' })
})
