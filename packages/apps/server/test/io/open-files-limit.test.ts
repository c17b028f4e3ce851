import { execFileSync } from 'node:child_process'
import { expect, test } from '@jest/globals'
import { openFilesLimit } from '../../src/io/open-files-limit.ts'

test('the open file limit matches the one that the shell reports', () => {
  const reported = execFileSync('sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }).trim()
  expect(openFilesLimit()).toBe(reported === 'unlimited' ? Infinity : Number(reported))
})
