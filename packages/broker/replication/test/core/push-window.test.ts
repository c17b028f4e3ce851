import { describe, expect, test } from '@jest/globals'
import { BufferPool, Offset } from '@gregor/base'
import { PushWindow } from '../../src/core/push-window.ts'

const PUSH_BYTES = 4096

function windowWithTwoPushes(): { readonly pool: BufferPool; readonly window: PushWindow } {
  const [pool, window] = [new BufferPool(), new PushWindow()]
  for (const endOffset of [10, 20]) window.sent(Offset(endOffset), PUSH_BYTES, false, 0, pool.take(PUSH_BYTES))
  return { pool, window }
}

describe('the buffer of a push', () => {
  test('is released when the follower has acknowledged the entire push', () => {
    const { pool, window } = windowWithTwoPushes()
    window.acknowledge(Offset(9))
    expect(pool.idleBytes).toBe(0)
    window.acknowledge(Offset(19))
    expect(pool.idleBytes).toBe(PUSH_BYTES)
  })

  test.each([
    ['the push is overdue', (window: PushWindow) => window.discount(1)],
    ['the session has ended', (window: PushWindow) => window.clear()]
  ])('is left to the garbage collector once %s', (_, abandon) => {
    const { pool, window } = windowWithTwoPushes()
    abandon(window)
    window.acknowledge(Offset(20))
    expect(pool.idleBytes).toBe(0)
  })
})
