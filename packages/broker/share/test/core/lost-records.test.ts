import { expect, test } from '@jest/globals'
import { Offset } from '@gregor/base'
import { firstLostOffset } from '../../src/core/lost-records.ts'

/** Parses text such as `1@0 3@5`, which means that epoch 1 began at offset 0 and epoch 3 at offset 5. */
const epochsIn = (text: string) =>
  Array.from(text.matchAll(/(\d+)@(\d+)/g), ([, epoch, start]) => ({
    epoch: Number(epoch),
    startOffset: Offset(Number(start))
  }))

test.each([
  ['clean elections', '1@0', 1, '1@0 2@10 3@15', 20, undefined],
  ['a lost disk', '1@0', 1, '3@0 4@12', 20, 0],
  ['a replica that kept other records from an older epoch', '1@0 2@5 3@8', 3, '1@0 4@10', 20, 5],
  ['retention of everything that the group has seen', '1@0', 1, '2@14', 20, undefined],
  ['a replica whose log starts earlier', '3@10', 3, '1@0 4@10', 20, undefined],
  ['a truncation within the epoch', '1@0', 1, '1@0', 4, 4],
  ['a reset and a lost disk', '1@10', -1, '3@0', 20, 0],
  ['a reset to an offset past the end', '1@10', -1, '1@0', 4, undefined],
  ['a lost disk, if no epochs were saved', '', 1, '3@0 4@12', 20, 0],
  ['a new epoch of the same leader, if no epochs were saved', '', 1, '1@0 2@5 3@10', 20, undefined]
])('a group at offset 10 after %s', (_, saved, lastLeaderEpoch, current, end, expected) => {
  const state = { seenEndOffset: 10, leaderEpoch: lastLeaderEpoch, logEpochs: epochsIn(saved) }
  const log = { epochs: () => epochsIn(current), logEndOffset: Offset(end), divergedAt: () => undefined }
  expect(firstLostOffset(state, log)).toBe(expected)
})
