import { expect, test } from '@jest/globals'
import { chosenLetters } from '../../src/queues/chosen-letters.ts'
import type { DeadLetter } from '../../src/queues/letters.ts'

/** Letter 3 has the same source offset as letters 0 and 2, but its message is from before the topic was recreated. */
const messages = [
  [7, 'a'],
  [8, 'b'],
  [7, 'a'],
  [7, 'old'],
  [7, undefined]
] as const
const messageWith = (value: string) => ({ key: null, value: Buffer.from(value), headers: [], offset: 7, timestamp: 0 })
const letters = messages.map(([sourceOffset, value], offset) => ({
  place: { topic: 'dlq.mail', partition: 0, offset },
  source: { topic: 'mail', partition: 0, offset: sourceOffset },
  copy: value === undefined ? undefined : messageWith(value)
})) as unknown as DeadLetter[]

test.each([
  ['dlq.mail-0@0', [0, 2, 4]],
  ['dlq.mail-0@2', [0, 2, 4]],
  ['dlq.mail-0@3', [3]],
  ['mail-0@8 dlq.mail-0@0', [0, 2, 4, 1]],
  ['mail-0@7', [0, 2, 4, 3]]
])('selecting %s also selects all other dead letters for the same messages', async (names, expected) => {
  const reader = {
    group: 'mail',
    topic: 'dlq.mail',
    wasRedriven: () => false,
    async *letters() {
      yield* await Promise.resolve(letters)
    }
  }
  const sources = {
    at: ({ offset }: { offset: number }) => Promise.resolve(offset === 7 ? messageWith('a') : undefined)
  }
  const chosen = await chosenLetters(reader, sources, names.split(' '))
  expect(chosen.map(({ place }) => place.offset)).toEqual(expected)
})
