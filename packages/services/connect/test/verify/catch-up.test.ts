import { expect, test } from '@jest/globals'
import { catchUp, type CatchUpPorts } from '../../src/verify/catch-up.ts'
import type { OpenSink, OpenSource } from '../../src/verify/ports.ts'

/** Both connectors have caught up, and the sink's removal of rows advances until `lastStepMs` but never ends. */
async function waitForRemoval(lastStepMs: number) {
  let nowMs = 0
  const source = {
    config: { string: () => 'initial_only', optional: () => 'slot' },
    database: { rows: () => Promise.resolve([]) }
  }
  const database = {
    describe: () => Promise.resolve({}),
    isAllowed: () => Promise.resolve(true),
    literal: String,
    query: () => Promise.resolve({ rows: [[JSON.stringify({ kind: 'read', topic: 'orders' })]] })
  }
  const progress = { obstacle: null, readRows: null, hasStaleRows: false, ends: [1], written: [1] }
  const ports = {
    clock: { monotonicMs: () => nowMs },
    pause: (ms: number) =>
      (nowMs += ms) < 3_600_000 ? Promise.resolve() : Promise.reject(new Error('It never ends.')),
    progress: () => Promise.resolve({ ...progress, removalSteps: Math.min(nowMs, lastStepMs) })
  }
  const reason = await catchUp(
    source as unknown as OpenSource,
    { name: 'copy', database } as unknown as OpenSink,
    { source: 'shop', table: 'public.orders', topic: 'orders', sink: 'copy' },
    ports as unknown as CatchUpPorts
  )
  return [reason, Math.round(nowMs / 60_000)]
}

test.each([0, 10])('gives up a minute after a removal of rows that advanced for %i minutes', async (minutes) => {
  const reason = 'The removal of rows by copy has not advanced for 60 s.'
  expect(await waitForRemoval(minutes * 60_000)).toEqual([reason, minutes + 1])
})
