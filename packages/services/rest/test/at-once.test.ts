import { expect, test } from '@jest/globals'
import { atOnce } from '../src/at-once.ts'
import { fakeRequest } from './support/fake-request.ts'

test('a request counts until it has ended', () => {
  const { request } = fakeRequest([], () => {})
  const count = atOnce(2, 'uploads')
  const first = new AbortController()
  for (const signal of [AbortSignal.abort(), first.signal, request.signal]) count({ ...request, signal })
  expect(() => count(request)).toThrow('serves 2 uploads already')
  first.abort()
  expect(() => count(request)).not.toThrow()
})
