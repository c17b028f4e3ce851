import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { ClusterUnreachableError, InvalidInputError, KafkaError } from '../src/errors.ts'
import { retry, type RetryOptions } from '../src/retry.ts'

/**
 * Retries an operation that throws `failure` on its first `failures` attempts. The clock advances only during backoffs.
 */
async function run(failure: Error, failures: number, options?: RetryOptions) {
  let nowMs = 0
  let attempts = 0
  const context = {
    clock: { wallMs: () => nowMs, monotonicMs: () => nowMs },
    pause: async (delayMs: number) => void (nowMs += delayMs),
    stopping: new AbortController().signal,
    retryTimeoutMs: 1000
  }
  const attempt = () => (attempts++ < failures ? Promise.reject(failure) : Promise.resolve('done'))
  const outcome = await retry(context, attempt, options).catch((thrown: unknown) => thrown)
  return { outcome, attempts, nowMs }
}

const moved = new KafkaError('moved', { code: ErrorCode.NOT_COORDINATOR })

test.each([moved, new KafkaError('connection closed')])('retries after "$message" with a backoff', async (error) => {
  expect(await run(error, 2)).toEqual({ outcome: 'done', attempts: 3, nowMs: 200 })
})

test.each([
  new KafkaError('not authorized', { code: ErrorCode.TOPIC_AUTHORIZATION_FAILED }),
  new InvalidInputError('invalid input'),
  new ClusterUnreachableError('no broker is reachable'),
  new TypeError('a bug')
])('does not retry after "$message"', async (error) => {
  expect(await run(error, 1)).toEqual({ outcome: error, attempts: 1, nowMs: 0 })
})

test('throws the last error when the timeout expires', async () => {
  expect(await run(moved, Infinity)).toEqual({ outcome: moved, attempts: 12, nowMs: 1100 })
})

test('makes no further attempt after the signal aborts', async () => {
  expect(await run(moved, 1, { signal: AbortSignal.abort() })).toMatchObject({ outcome: moved, attempts: 1 })
})
