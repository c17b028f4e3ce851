import { execFileSync } from 'node:child_process'
import { expect, test } from '@jest/globals'
import { openFilesLimit } from '../../src/io/open-files-limit.ts'

test('the open file limit matches the one that the shell reports', () => {
  const told = execFileSync('sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }).trim()
  expect(openFilesLimit()).toBe(told === 'unlimited' ? Infinity : Number(told))
})
