import { execFileSync } from 'node:child_process'
import { closeSync, constants, openSync, readFileSync, readSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { openLogOutput } from '../../../src/io/monitoring/log-output.ts'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-output-'))
})
afterEach(() => rm(directory, { recursive: true, force: true }))

const line = `${'x'.repeat(999)}\n`

test('each line is written to a file immediately', async () => {
  const path = join(directory, 'log')
  const output = openLogOutput(openSync(path, 'w'))
  output.write('one\n')
  output.write('zwei €\n')
  expect(readFileSync(path, 'utf8')).toBe('one\nzwei €\n')
  expect(output.lost).toBe(0)
  await output.close()
})

test('lines are dropped and counted when the disk is full', async () => {
  const output = openLogOutput(openSync('/dev/full', 'w'))
  for (let count = 0; count < 3; count++) output.write(line)
  expect(output.lost).toBe(3)
  await output.close()
})

test('a pipe that nobody reads does not block the process or truncate lines', async () => {
  const path = join(directory, 'pipe')
  execFileSync('mkfifo', [path])
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK)
  const output = openLogOutput(openSync(path, 'w'))
  for (let count = 0; count < 2000; count++) output.write(line)
  // A pipe holds 64 KiB, and some more lines are buffered in memory.
  expect(output.lost).toBeGreaterThan(500)
  expect(output.lost).toBeLessThan(1500)
  const bytes = Buffer.alloc(10 * line.length)
  expect(readSync(reader, bytes)).toBe(bytes.length)
  expect(bytes.toString()).toBe(line.repeat(10))
  await output.close()
  closeSync(reader)
})

test('the process keeps running after the program that reads its output has exited', async () => {
  const path = join(directory, 'pipe')
  execFileSync('mkfifo', [path])
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK)
  const output = openLogOutput(openSync(path, 'w'))
  closeSync(reader)
  output.write(line)
  await new Promise<void>((resolve) => setImmediate(resolve))
  output.write(line)
  expect(output.lost).toBeGreaterThan(0)
  await output.close()
})
