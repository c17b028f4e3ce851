import { constants } from 'node:fs'
import { access, type FileHandle, open, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { ConnectorContext, Problem } from '../../../kit/index.ts'

export const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT'

/** The path is resolved for each use, because other programs can replace the file or a link to it at any time. */
export async function withFile<Result>(
  { config, guard }: ConnectorContext,
  flags: number,
  use: (handle: FileHandle, size: number) => Promise<Result>
): Promise<Result> {
  const file = config.string('file')
  // Without O_NONBLOCK, opening a named pipe would block one of Node's threads.
  const handle = await open(await guard.path(file), flags | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  try {
    const stats = await handle.stat()
    if (!stats.isFile()) throw new Error(`${file} is not a regular file.`)
    return await use(handle, stats.size)
  } finally {
    await handle.close()
  }
}

export async function validateFile({ config, guard }: ConnectorContext, use: 'read' | 'write'): Promise<Problem[]> {
  const key = 'file'
  try {
    const path = await guard.path(config.string(key))
    const stats = await stat(path).catch((error: unknown) =>
      isMissing(error) ? undefined : Promise.reject(error as Error)
    )
    if (stats?.isFile() === false) return [{ key, message: `${path} is not a regular file.` }]
    if (stats === undefined && use === 'read')
      return [{ key, message: `${path} does not exist yet. The connector waits for it.`, isWarning: true }]
    await access(stats === undefined ? dirname(path) : path, use === 'read' ? constants.R_OK : constants.W_OK)
    return []
  } catch (error) {
    return [{ key, message: (error as Error).message }]
  }
}
