// Monitoring agents replace the functions of `node:fs` with wrappers before the broker's modules are loaded.
import fs from 'node:fs'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const { read, write, writev } = fs
let directory = ''

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-wrapped-'))
  for (const [name, original] of Object.entries({ read, write, writev })) {
    Object.assign(fs, { [name]: (...args: unknown[]): unknown => Reflect.apply(original, fs, args) })
  }
  jest.resetModules()
})

afterEach(async () => {
  Object.assign(fs, { read, write, writev })
  await rm(directory, { recursive: true, force: true })
})

test.each([200_001, 2_500_007])('an uncached write of %i bytes is complete if node:fs is wrapped', async (length) => {
  const { nodeFileSystem } = await import('../../src/io/node-file-system.ts')
  const bytes = Buffer.alloc(length, seededRandom(1).bytes(65_537))
  const path = join(directory, 'file')
  const file = await nodeFileSystem.open(path, 'create')
  await file.write([bytes], 0, 'uncached')
  await file.close()
  const stored = await readFile(path)
  expect(stored.length).toBe(length)
  expect(stored.equals(bytes)).toBe(true)
})
