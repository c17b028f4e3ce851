import { afterEach, expect, jest, test } from '@jest/globals'
import { ConflictError, type Session } from '@gregor/admin'
import { setUpQueue } from '@gregor/admin/queues'
import { InvalidInputError } from '@gregor/client'
import { setup } from '../../../src/commands/queue/setup.ts'
import { messageOf } from '../../../src/errors.ts'

afterEach(() => void jest.restoreAllMocks())

test.each([
  [
    new InvalidInputError((names) => `${names.field('backoffMs')} is too long; raise ${names.field('backoffMaxMs')}`),
    '"backoffMs" is too long; raise "backoffMaxMs"',
    '--backoff is too long; raise --backoff-max'
  ],
  [
    new ConflictError((names) => `change ${names.field('deadLetters')} or use ${names.empty('deadLetters')}`),
    'change "deadLetters" or use an empty "deadLetters"',
    'change --dead-letters or use --no-dead-letters'
  ],
  [new InvalidInputError('no topic is named "group"'), 'no topic is named "group"', 'no topic is named "group"']
])('an error refers to the input field in the API, and to the flag in the command (%#)', (error, field, flag) => {
  expect([error.message, messageOf(error)]).toEqual([field, flag])
})

test('prints the checks that could not be made', async () => {
  const result = { group: 'jobs', topics: ['jobs'], executed: true, steps: [], changed: {}, settings: {} }
  jest.spyOn(setUpQueue, 'run').mockResolvedValue({ ...result, warnings: ['the limit was not checked'] })
  const remarks: string[] = []
  await setup({ remark: (text: string) => void remarks.push(text) } as Session, ['jobs'], {})
  expect(remarks).toEqual(['the limit was not checked'])
})
