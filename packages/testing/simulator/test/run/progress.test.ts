import { expect, test } from '@jest/globals'
import { runWhileProgressing } from '../../src/run/progress.ts'

test.each([
  ['slow work finishes', [0, 1, 2, 3, 10], true, 4],
  ['work that never starts fails after one round', [0, 0, 10], false, 1],
  ['work that stalls fails', [0, 4, 4, 10], false, 2],
  ['going backwards is not progress', [0, 4, 3, 10], false, 2]
])('%s', async (_, progress, finishes, rounds) => {
  let round = 0
  const finished = await runWhileProgressing(
    async () => progress[++round] === 10,
    () => progress[round]!
  )
  expect([finished, round]).toEqual([finishes, rounds])
})
