import * as fs from 'node:fs/promises'
import { dirname } from 'node:path'
import type { FileHandle } from '@gregor/base'

/**
 * Gives a name a file of its own, in place of one that it shares through a hard link: with Apache Kafka after `gregor migrate`, or with a
 * backup. `sizeBytes` cuts the copy. A crash leaves either file under the name.
 */
export async function makeOwnCopy(path: string, sizeBytes?: number): Promise<void> {
  const temporary = `${path}.tmp`
  try {
    await fs.copyFile(path, temporary, fs.constants.COPYFILE_FICLONE)
    if (sizeBytes !== undefined) await fs.truncate(temporary, sizeBytes)
    await syncPath(temporary)
  } catch (error) {
    await fs.rm(temporary, { force: true })
    throw error
  }
  await fs.rename(temporary, path)
  await syncPath(dirname(path))
}

/** Makes the content of a file durable, or the names in a folder. */
export async function syncPath(path: string): Promise<void> {
  // Windows syncs only files that are open for writing, and has no sync of a directory.
  const isWindows = process.platform === 'win32'
  if (isWindows && (await fs.stat(path)).isDirectory()) return
  const file = await fs.open(path, isWindows ? 'r+' : 'r')
  try {
    await file.sync()
  } finally {
    await file.close()
  }
}

/** A file with several names. It is read where it is; the first change goes to a copy that only `path` names. */
export function copyOnWrite(shared: FileHandle, path: string, open: () => Promise<FileHandle>): FileHandle {
  let current = shared
  let copying: Promise<FileHandle> | undefined
  const copy = async (): Promise<FileHandle> => {
    // Another handle may have made the copy, or the other name may be gone.
    if ((await fs.stat(path)).nlink > 1) await makeOwnCopy(path)
    return (current = await open())
  }
  const own = (): Promise<FileHandle> =>
    (copying ??= copy().catch((error: unknown) => {
      copying = undefined
      throw error
    }))
  return {
    read: (target, position) => current.read(target, position),
    size: () => current.size(),
    sync: () => current.sync(),
    write: async (chunks, position) => (await own()).write(chunks, position),
    truncate: async (size) => (await own()).truncate(size),
    async close() {
      // Reads that began before the copy use the shared file until the end.
      if (current !== shared) await shared.close()
      await current.close()
    }
  }
}
