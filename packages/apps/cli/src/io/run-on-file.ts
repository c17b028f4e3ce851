import { basename, resolve } from 'node:path'
import { nodeFileSystem } from '@gregor/log'
import { CommandError } from '../errors.ts'
import type { DumpedFile } from '../commands/log/dumped-file.ts'

export { nodeFileSystem }
export { run } from './run.ts'

export async function openFile(path: string): Promise<DumpedFile> {
  if ((await nodeFileSystem.stat(resolve(path)))?.folder === true)
    throw new CommandError(`${path} is a directory: specify one of its files`)
  try {
    const file = await nodeFileSystem.open(resolve(path), 'read')
    return { path, name: basename(path), file, sizeBytes: await file.size() }
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    const why = code === 'ENOENT' ? 'the file does not exist' : `it cannot be read (${code})`
    throw new CommandError(`${path}: ${why}`, { cause })
  }
}
