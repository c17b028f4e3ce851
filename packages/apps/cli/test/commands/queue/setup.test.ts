import { afterEach, expect, jest, test } from '@jest/globals'
import { ConflictError, type Session } from '@gregor/admin'
import { setUpQueue } from '@gregor/admin/queues'
import { InvalidInputError } from '@gregor/client'
import { setup } from '../../../src/commands/queue/setup.ts'

afterEach(() => void jest.restoreAllMocks())

test.each([
  [
    new InvalidInputError('"backoffMs" is too long; raise "backoffMaxMs"'),
    '--backoff is too long; raise --backoff-max'
  ],
  [new InvalidInputError('change "deadLetters" or "group"'), 'change --dead-letters or --group'],
  [new ConflictError('use an empty "deadLetters"'), 'use --no-dead-letters']
])('an error refers to the flag instead of the input field (%#)', async (error, message) => {
  jest.spyOn(setUpQueue, 'run').mockRejectedValue(error)
  await expect(setup({} as Session, ['jobs'], {})).rejects.toMatchObject({ name: error.name, message })
})

test('prints the checks that could not be made', async () => {
  const result = { group: 'jobs', topics: ['jobs'], executed: true, steps: [], changed: {}, settings: {} }
  jest.spyOn(setUpQueue, 'run').mockResolvedValue({ ...result, warnings: ['the limit was not checked'] })
  const remarks: string[] = []
  await setup({ remark: (text: string) => void remarks.push(text) } as Session, ['jobs'], {})
  expect(remarks).toEqual(['the limit was not checked'])
})
