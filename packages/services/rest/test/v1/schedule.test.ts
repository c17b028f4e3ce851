import { expect, test } from '@jest/globals'
import type { HttpRequest } from '@gregor/http'
import { queryOf } from '../../src/input/fields.ts'
import { checkDelay } from '../../src/v1/schedule.ts'
import { fakeRequest } from '../support/fake-request.ts'

test('skips the retention check for a caller who may not describe configs', async () => {
  const asked: number[] = []
  const request = {
    ...fakeRequest([1], (apiKey) => asked.push(apiKey)).request,
    caller: { may: () => false },
    param: () => 't',
    query: new URLSearchParams({ delay: '30d' })
  } as unknown as HttpRequest
  await checkDelay(request, queryOf(request))
  expect(asked).toEqual([])
})
