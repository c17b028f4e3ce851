import { afterEach, expect, jest, test } from '@jest/globals'
import { previewRemoval, removeBroker } from '../../src/brokers/remove.ts'
import type { Session } from '../../src/session.ts'
import { fakeSession } from '../fake-session.ts'

afterEach(() => void jest.restoreAllMocks())

test.each([
  ['a flag on the command line', {}, '`gregor brokers remove 3 --accept-loss` (--dry-run lists them)'],
  ['a route over HTTP', { nodeId: 1 }, 'POST /admin/v1/brokers/3/accept-loss']
])('if a removal would lose records, the error suggests %s', async (_, session, how) => {
  const lost = [{ topic: 'orders', partition: 0, replicas: [3], incomplete: [], complete: [] }]
  jest.spyOn(previewRemoval, 'run').mockResolvedValue({ broker: 3, up: false, lost })
  await expect(removeBroker.run(session as Session, { id: 3 })).rejects.toMatchObject({
    message: `without broker 3, 1 partition would lose records: orders-0: all records. Restart the broker, or discard the records with ${how}`
  })
})

test.each([
  ['is immediately reported as running if it accepts connections', true, 500, { up: true, waitedMs: 0 }],
  ['counts as stopped if it refuses connections and is fenced later', false, 500, { up: false, waitedMs: 500 }],
  ['is reported as running if only this client cannot reach it', false, Infinity, { up: true, waitedMs: 10_000 }]
])('a broker that is not fenced %s', async (_, isReachable, fencedAtMs, expected) => {
  const session: Session = fakeSession({
    isReachable,
    respond: () => ({ errorCode: 0, brokers: [{ brokerId: 3, isFenced: session.clock.monotonicMs() >= fencedAtMs }] })
  })
  const { up } = await previewRemoval.run(session, { id: 3 })
  expect({ up, waitedMs: session.clock.monotonicMs() }).toEqual(expected)
})
