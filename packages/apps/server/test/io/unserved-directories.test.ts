import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { warnOfUnserved } from '../../src/io/unserved-directories.ts'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'gregor-unserved-'))
})
afterEach(() => rmSync(directory, { recursive: true, force: true }))

const warnings = (...ids: readonly number[]): string[] =>
  warnOfUnserved({
    file: { logDirs: [directory, join(directory, 'absent')] },
    processes: ids.map((nodeId) => ({ config: { nodeId } }))
  } as never)

test('a warning suggests a fix if the host still has data from a broker that no longer runs on it', () => {
  expect(warnings(1)).toEqual([])
  for (const id of ['2', '3', 'lost+found']) mkdirSync(join(directory, 'brokers', id), { recursive: true })
  expect(warnings(1, 2, 3)).toEqual([])
  expect(warnings(1, 2)).toEqual([
    expect.stringMatching(
      /brokers\/3 contains the data of broker 3, .*`gregor brokers drain 3`, then `gregor brokers remove 3`/
    )
  ])
})
