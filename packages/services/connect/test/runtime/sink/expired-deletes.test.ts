import { expect, test } from '@jest/globals'
import { ExpiredDeletes } from '../../../src/runtime/sink/expired-deletes.ts'

test.each([
  [0, null],
  [200, 'orders']
])('a writer that buffers for %i ms was behind for that much longer than it was away', async (bufferMs, expected) => {
  const stored = new Map<string, string | null>([['current:orders:0', '5000']])
  const details = {}
  const expired = new ExpiredDeletes({
    id: 'first',
    clock: { wallMs: () => 5900 },
    state: {
      get: (key: string) => stored.get(key),
      put: async (entries: typeof stored) => entries.forEach((value, key) => stored.set(key, value))
    },
    report: (more: object) => Object.assign(details, more),
    limitsOf: async () => ({ deleteRetentionMs: 1000 })
  } as unknown as ConstructorParameters<typeof ExpiredDeletes>[0])
  expired.start([{ topic: 'orders', partition: 0, offset: 3 }], bufferMs)
  await expired.check(() => false)
  expect(details).toEqual({ expiredDeletes: expected })
})
