import * as fs from 'node:fs/promises'
import { dirname } from 'node:path'
import type { FileHandle } from '@gregor/base'
import { sendingThrough } from '../files/wrap-files.ts'

/**
 * Replaces a hard-linked file with a private copy, truncated to `sizeBytes` if given. The file may be shared with a
 * backup, or with Apache Kafka after `gregor migrate`. A crash leaves either the original or the copy in place.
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

export async function syncPath(path: string): Promise<void> {
  // Windows can only sync files that are open for writing, and cannot sync directories.
  const isWindows = process.platform === 'win32'
  if (isWindows && (await fs.stat(path)).isDirectory()) return
  const file = await fs.open(path, isWindows ? 'r+' : 'r')
  try {
    await file.sync()
  } finally {
    await file.close()
  }
}

/** Wraps a hard-linked file. Reads use the shared file, and the first write replaces `path` with a private copy. */
export function copyOnWrite(shared: FileHandle, path: string, open: () => Promise<FileHandle>): FileHandle {
  let current = shared
  let copying: Promise<FileHandle> | undefined
  const copy = async (): Promise<FileHandle> => {
    // Another handle may already have made the copy, or the other hard link may have been removed.
    if ((await fs.stat(path)).nlink > 1) await makeOwnCopy(path)
    // An earlier attempt may have failed after its rename.
    else await syncPath(dirname(path))
    return (current = await open())
  }
  const own = (): Promise<FileHandle> =>
    (copying ??= copy().catch((error: unknown) => {
      copying = undefined
      throw error
    }))
  return {
    read: (target, position, hint) => current.read(target, position, hint),
    size: () => current.size(),
    sync: () => current.sync(),
    ...sendingThrough(() => current),
    write: async (chunks, position, hint) => (await own()).write(chunks, position, hint),
    truncate: async (size) => (await own()).truncate(size),
    async close() {
      // Reads that started before the copy keep using the shared file until they finish.
      if (current !== shared) await shared.close()
      await current.close()
    }
  }
}
