import type { TierState } from '@gregor/admin/tier'
import { expect, test } from '@jest/globals'
import { sizesText } from '../../../src/commands/topics/describe.ts'

test('does not display the remote size as zero when the size is unknown', () => {
  const unlisted = { localBytes: 2048, toUpload: { segments: 0, bytes: 0 } } as TierState['partitions'][number]
  const state = { partitions: [unlisted], withoutBucket: [], missing: [] }
  expect(sizesText(state, 2)).toMatch(/not been listed yet.*of 1 partition only/)
})
