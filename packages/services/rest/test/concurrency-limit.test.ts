import { expect, test } from '@jest/globals'
import { concurrencyLimit } from '../src/concurrency-limit.ts'
import { fakeRequest } from './support/fake-request.ts'

test('a request counts toward the limit until it ends', () => {
  const { request } = fakeRequest([], () => {})
  const count = concurrencyLimit(2, 'uploads')
  const first = new AbortController()
  for (const signal of [AbortSignal.abort(), first.signal, request.signal]) count({ ...request, signal })
  expect(() => count(request)).toThrow('already serving 2 uploads')
  first.abort()
  expect(() => count(request)).not.toThrow()
})
