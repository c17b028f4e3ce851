import { execFileSync } from 'node:child_process'
import { openSync, closeSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { boundedFiles, logDirFinder } from '../../src/files/log-dir-files.ts'
import { nodeFileSystem } from '../../src/index.ts'

test('a hanging log dir cannot occupy all file system threads', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-hang-'))
  const dirs = [join(directory, 'hangs'), join(directory, 'works')] as const
  for (const dir of dirs) await mkdir(dir)
  await writeFile(join(dirs[1], 'file'), 'content')
  // A thread that opens a pipe for reading blocks until the pipe is also opened for writing.
  const pipe = join(dirs[0], 'pipe')
  execFileSync('mkfifo', [pipe])
  const files = boundedFiles(nodeFileSystem, logDirFinder(dirs), 2)
  const hanging = Array.from({ length: 20 }, async () => (await files.open(pipe, 'read')).close())
  try {
    for (let round = 0; round < 20; round++) {
      expect((await files.readFile(join(dirs[1], 'file'))).toString()).toBe('content')
    }
  } finally {
    const writer = openSync(pipe, 'r+')
    await Promise.all(hanging)
    closeSync(writer)
    await rm(directory, { recursive: true })
  }
})
