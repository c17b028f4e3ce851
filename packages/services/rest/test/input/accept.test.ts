import { expect, test } from '@jest/globals'
import { preferred } from '../../src/input/accept.ts'

test.each([
  [undefined, 'text/a'],
  ['*/*, Application/B', 'application/b'],
  ['text/a; q=0.5, application/*', 'application/b'],
  ['text/html, *; q=.2, */*; q=.2', 'text/a'],
  ['text/a;q=0, image/*', undefined]
])('Accept: %s selects %s', (accept, type) => {
  expect(preferred(accept, ['text/a', 'application/b'])).toBe(type)
})
