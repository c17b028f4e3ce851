import { operation } from '@gregor/admin'
import * as s from '@gregor/admin/schema'
import { expect, test } from '@jest/globals'
import { serve } from '../../../services/http/test/support/served-node.ts'
import { operationRoutes } from '../src/http/operation-routes.ts'

test('an operation with a limit serves every request, but only that many at a time', async () => {
  const running = { now: 0, max: 0 }
  const row = operation({
    name: 'things list',
    summary: 'Lists things.',
    route: 'GET /things',
    permission: {},
    atOnceMax: 2,
    input: s.object({ fails: s.boolean() }),
    result: s.object({}),
    async run(_, { fails }) {
      running.max = Math.max(running.max, ++running.now)
      for (let turn = 0; turn < 200; turn++) await new Promise((resolve) => setImmediate(resolve))
      running.now--
      if (fails) throw new Error('planned')
      return {}
    }
  })
  const { status } = await serve(operationRoutes([row]))
  const failures = [true, true, true, false, false, false]
  const statuses = await Promise.all(failures.map((fails) => status(`/admin/v1/things?fails=${fails}`)))
  expect(statuses).toEqual([500, 500, 500, 200, 200, 200])
  expect(running.max).toBeLessThanOrEqual(2)
})
