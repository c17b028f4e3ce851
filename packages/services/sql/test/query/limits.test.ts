import { expect, test } from '@jest/globals'
import { diskShareOf, limitErrors, spillBytesOf } from '../../src/query/limits.ts'

const MIB = 1024 ** 2

/** The default limits of a broker whose disk has this much free space. */
const limitsWith = (freeMib: number) => ({
  readBytes: 1024 * MIB,
  memoryBytes: 512 * MIB,
  diskBytes: diskShareOf(freeMib * MIB, 256 * MIB, 2)
})

test.each([
  [100_000, 2048, 'twice sql.query.max.bytes'],
  [3000, 1244, 'free some disk space'],
  [512, 0, 'free some disk space'],
  [0, 0, 'free some disk space']
])('with %d MiB of free space, a query may write %d MiB of temporary files', (freeMib, spillMib, advice) => {
  expect(spillBytesOf(limitsWith(freeMib))).toBe(spillMib * MIB)
  expect(limitErrors.spill(limitsWith(freeMib)).message).toContain(advice)
})
