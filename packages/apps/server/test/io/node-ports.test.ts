import { type ConfigKey, allBrokerKeys, topicKeys } from '@gregor/config'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { nodeScheduler } from '../../src/io/node-ports.ts'

const dayMs = 86_400_000

/** Holds one duration config key for each distinct upper limit. */
const largestTimes = new Map(
  [...allBrokerKeys.values(), ...Object.values<ConfigKey>(topicKeys)]
    .filter(({ name, type }) => name.endsWith('.ms') && type !== 'string')
    .map(({ name, type, max = type === 'int' ? 2 ** 31 - 1 : 2 ** 63 }) => [max, name])
)

// Like Node's timers, Jest's fake timers replace an overlong delay with 1 ms.
beforeEach(() => void jest.useFakeTimers())
afterEach(() => void jest.useRealTimers())

describe("delays beyond the maximum of Node's timers", () => {
  test('do not fire early', () => {
    const task = jest.fn()
    nodeScheduler.after(60 * dayMs + 0.5, task)
    jest.advanceTimersByTime(60 * dayMs)
    expect(task).not.toHaveBeenCalled()
    jest.advanceTimersByTime(1)
    expect(task).toHaveBeenCalledTimes(1)
    expect(jest.getTimerCount()).toBe(0)
  })

  test.each([0, 20, 40])('can be cancelled after %i days', (days) => {
    const task = jest.fn()
    const timer = nodeScheduler.after(60 * dayMs, task)
    jest.advanceTimersByTime(days * dayMs)
    timer.cancel()
    expect(jest.getTimerCount()).toBe(0)
  })

  test.each([...largestTimes, [Infinity, 'no key']])(
    'do not fire early when set to %d ms, the maximum for %s',
    (largestMs) => {
      const task = jest.fn()
      const timer = nodeScheduler.after(largestMs, task)
      jest.advanceTimersByTime(Math.min(largestMs - 1, 100 * dayMs))
      expect(task).not.toHaveBeenCalled()
      timer.cancel()
      expect(jest.getTimerCount()).toBe(0)
    }
  )
})
