import { link, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FileHandle } from '@gregor/base'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { nodeFileSystem } from '../../src/io/node-file-system.ts'

let directory: string
let ours: string
let theirs: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-links-'))
  ours = join(directory, 'ours')
  theirs = join(directory, 'theirs')
  await writeFile(theirs, 'shared')
  await link(theirs, ours)
})
afterEach(() => rm(directory, { recursive: true }))

const contents = (): Promise<string[]> => Promise.all([ours, theirs].map((path) => readFile(path, 'utf8')))
const write = (file: FileHandle, text: string, position: number) => file.write([Buffer.from(text)], position)

describe('a hard-linked file', () => {
  test('stays shared while it is only read', async () => {
    const file = await nodeFileSystem.open(ours, 'write')
    expect(await file.read(Buffer.alloc(9), 0)).toBe(6)
    await file.sync()
    await file.close()
    expect((await stat(ours)).nlink).toBe(2)
  })

  test.each(['write', 'create', 'durable'] as const)(
    'a write in mode %s does not change the contents of the other hard link',
    async (mode) => {
      const file = await nodeFileSystem.open(ours, mode)
      await Promise.all([write(file, 'S', 0), file.truncate(5)])
      expect(await file.size()).toBe(5)
      await file.close()
      expect(await contents()).toEqual(['Share', 'shared'])
      expect(await readdir(directory)).toEqual(['ours', 'theirs'])
    }
  )

  test('a write through a handle that was opened before the copy-on-write does not change the contents of the other hard link', async () => {
    const files = await Promise.all([nodeFileSystem.open(ours, 'write'), nodeFileSystem.open(ours, 'write')])
    for (const [index, file] of files.entries()) await write(file, String(index), index)
    for (const file of files) await file.close()
    expect(await contents()).toEqual(['01ared', 'shared'])
  })
})
