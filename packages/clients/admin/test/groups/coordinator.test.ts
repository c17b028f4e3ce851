import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { deleteGroup } from '../../src/groups/delete.ts'
import { deleteOffsets } from '../../src/groups/delete-offsets.ts'
import { describeGroup } from '../../src/groups/describe.ts'
import { resetOffsets } from '../../src/groups/reset-offsets.ts'
import { DeadLetterReader } from '../../src/queues/dead-letter-reader.ts'
import type { Session } from '../../src/session.ts'
import { explainQueue } from '../../src/why/why-queue.ts'
import { fakeSession } from '../fake-session.ts'

const group = 'billing'

/** The coordinator returns the error `times` times, and then reports that the group does not exist. */
function failing(code: number, times: number): Session {
  return fakeSession({
    respond(api) {
      if (api === 'DescribeConfigs') return { results: [{ errorCode: ErrorCode.NONE, configs: [] }] }
      const isFailing = times-- > 0
      const notFound = api === 'OffsetFetch' ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND
      const results = [{ errorCode: isFailing ? code : notFound, topics: [] }]
      return { groups: results, results }
    }
  })
}

describe.each<[string, (session: Session) => Promise<unknown>]>([
  ['groups describe', (session) => describeGroup.run(session, { group })],
  ['groups delete', (session) => deleteGroup.run(session, { group })],
  ['groups delete-offsets', (session) => deleteOffsets.run(session, { group, topics: ['orders'] })],
  ['groups reset-offsets', (session) => resetOffsets.run(session, { group, target: { kind: 'shift', by: 1 } })],
  ['why --group', (session) => explainQueue.run(session, { group })],
  ['reading dead letters', (session) => DeadLetterReader.open(session, group)]
])('%s', (_, run) => {
  test.each(['NOT_COORDINATOR', 'COORDINATOR_LOAD_IN_PROGRESS'] as const)('is retried after %s', async (name) => {
    await expect(run(failing(ErrorCode[name], 3))).rejects.toMatchObject({ code: ErrorCode.GROUP_ID_NOT_FOUND })
  })

  test('reports the error if the coordinator never finishes loading', async () => {
    const code = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
    await expect(run(failing(code, Infinity))).rejects.toMatchObject({ code })
  })

  test('is not retried after any other error', async () => {
    const code = ErrorCode.GROUP_AUTHORIZATION_FAILED
    await expect(run(failing(code, 1))).rejects.toMatchObject({ code })
  })
})
