import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { withRedriveLock } from '../../src/queues/redrive-lock.ts'
import { fakeSession } from '../fake-session.ts'

/** Runs one step of work under the lock, at a coordinator that fails the given APIs. */
async function runWith(errors: Readonly<Record<string, number>>) {
  const events: string[] = []
  const respond = (api: string) => {
    if (api !== 'Heartbeat' && events.at(-1) !== api) events.push(api)
    return { errorCode: errors[api] ?? ErrorCode.NONE, memberId: 'm', generationId: 1 }
  }
  const session = { ...fakeSession({ respond }), newId: () => 'id', remark: () => void events.push('remark') }
  await withRedriveLock(session, 'mail', async (confirm) => {
    await confirm()
    events.push('work')
  }).catch((error: Error) => events.push(error.message))
  return events
}

test.each([
  ['is free', {}, ['JoinGroup', 'SyncGroup', 'work', 'LeaveGroup']],
  [
    'stays taken',
    { JoinGroup: ErrorCode.INCONSISTENT_GROUP_PROTOCOL },
    ['JoinGroup', expect.stringContaining('another redrive of mail is running')]
  ],
  [
    'is lost',
    { Heartbeat: ErrorCode.UNKNOWN_MEMBER_ID },
    ['JoinGroup', 'SyncGroup', 'LeaveGroup', expect.stringContaining('lost its lock')]
  ],
  ['is not permitted', { JoinGroup: ErrorCode.GROUP_AUTHORIZATION_FAILED }, ['JoinGroup', 'remark', 'work']]
])('a redrive whose lock %s', async (_, errors, events) => {
  expect(await runWith(errors)).toEqual(events)
})
