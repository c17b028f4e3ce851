import * as fs from 'node:fs/promises'
import { join } from 'node:path'

/** A backup of a database directory. The backup preserves the old files, even as the open database writes new ones. */
export interface DirectoryBackup {
  /** Restores the directory; the database must be closed. */
  restore(): Promise<void>
  /** Removes the backup. The database may stay open. */
  drop(): Promise<void>
}

/**
 * LevelDB rewrites its files and drops damaged parts when it opens a database, so the old files are kept until startup
 * has succeeded. Hard links are sufficient, because LevelDB never modifies files in place.
 */
export async function backUpDirectory(directory: string): Promise<DirectoryBackup> {
  const kept = `${directory}.before`
  const opened = `${directory}.opened`
  // The process died while it was restoring the directory.
  if (!(await exists(directory)) && (await exists(kept))) await fs.rename(kept, directory)
  await remove(kept)
  await remove(opened)
  const isNew = !(await exists(directory))
  if (!isNew) await linkAll(directory, kept)
  return {
    async restore() {
      if (await exists(directory)) await fs.rename(directory, opened)
      if (!isNew) await fs.rename(kept, directory)
      await remove(opened)
    },
    drop: () => remove(kept)
  }
}

async function linkAll(from: string, to: string): Promise<void> {
  await fs.mkdir(to)
  for (const name of await fs.readdir(from)) {
    // Some file systems do not support links.
    await fs.link(join(from, name), join(to, name)).catch(() => fs.copyFile(join(from, name), join(to, name)))
  }
}

async function exists(path: string): Promise<boolean> {
  return fs.stat(path).then(
    () => true,
    () => false
  )
}

function remove(path: string): Promise<void> {
  return fs.rm(path, { recursive: true, force: true })
}
