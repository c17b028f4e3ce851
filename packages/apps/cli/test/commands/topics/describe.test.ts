import type { TierReports } from '@gregor/admin/tier'
import { expect, test } from '@jest/globals'
import { sizesText, totalText } from '../../../src/commands/topics/describe.ts'

test('does not display the remote size as zero when the size is unknown', () => {
  const unlisted = { localBytes: 2048, toUpload: { segments: 0, bytes: 0 } } as TierReports['partitions'][number]
  const state = { partitions: [unlisted], withoutBucket: [], missing: [] }
  expect(sizesText(state, 2)).toMatch(/not been listed yet.*of 1 partition only/)
})

test('does not report a partial sum as the topic size if some partition sizes are unknown', () => {
  const textOf = (...sizes: (number | null)[]) => totalText(sizes.map((sizeBytes) => ({ sizeBytes })))
  expect(textOf(1024, 1024)).toBe('2.0 KiB on the leaders')
  expect(textOf(1024, null)).toBe('at least 1.0 KiB on the leaders (unknown for 1 partition)')
  expect(textOf(null)).toMatch(/^unknown/)
})
