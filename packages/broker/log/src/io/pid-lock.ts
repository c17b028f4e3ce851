import * as fs from 'node:fs/promises'
import { DirectoryLockedError, errorCode, ignoreMissing } from '../errors.ts'
import { isLinkRefused } from './file-lock.ts'

const ATTEMPTS = 5

/**
 * Creates a pid file to lock out other brokers in the same PID namespace. This is the only protection on a file system
 * without locks. If a dead process has left a pid file behind, that file is replaced.
 */
export async function takePidLock(directory: string, path: string): Promise<void> {
  const own = `${path}.${process.pid}`
  await fs.writeFile(own, (await statusOf(process.pid)).description)
  try {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (await linkNew(own, path)) return
      const holder = await ignoreMissing(fs.readFile(path, 'utf8'))
      if (holder === undefined) continue
      if (await isAlive(holder)) throw lockedBy(directory, `process ${Number.parseInt(holder, 10)}`)
      await removeStale(path, holder)
    }
    throw new DirectoryLockedError(
      `${path} keeps changing owner; other processes are starting up and trying to lock ${directory}`
    )
  } finally {
    await fs.rm(own, { force: true })
  }
}

/** Tries to create the lock file atomically with a hard link. Falls back to a copy if links are unsupported. */
async function linkNew(own: string, path: string): Promise<boolean> {
  try {
    await fs.link(own, path).catch((error: unknown) => {
      if (!isLinkRefused(error)) throw error
      return fs.copyFile(own, path, fs.constants.COPYFILE_EXCL)
    })
    return true
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false
    throw error
  }
}

/** Removes the lock file of a dead process. Restores the file if another process has just taken the lock. */
async function removeStale(path: string, holder: string): Promise<void> {
  const aside = `${path}.stale.${process.pid}`
  try {
    await fs.rename(path, aside)
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return
    throw error
  }
  if ((await fs.readFile(aside, 'utf8')) !== holder) await linkNew(aside, path)
  await fs.rm(aside, { force: true })
}

/** Reads `/proc/PID/stat`, which only Linux has. Because pids are reused, the description includes the start time. */
async function statusOf(pid: number): Promise<{ readonly hasExited: boolean; readonly description: string }> {
  const stat = await fs.readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const [state, threads, startTime = ''] = [fields[0], fields[17], fields[19]]
  // A process stays a zombie until its parent waits for it, which PID 1 of a container may never do. Its main thread
  // becomes a zombie first, while other threads may still be finishing a write.
  return { hasExited: state === 'Z' && threads === '1', description: `${pid}\n${startTime}\n` }
}

async function isAlive(holder: string): Promise<boolean> {
  const pid = Number.parseInt(holder, 10)
  if (!(pid > 0) || pid === process.pid) return false
  try {
    process.kill(pid, 0)
  } catch (error) {
    if (errorCode(error) === 'ESRCH') return false
  }
  const { hasExited, description } = await statusOf(pid)
  return !hasExited && holder === description
}

/** `holder` is a description such as "process 7 on host a1b2c3". */
export function lockedBy(directory: string, holder: string): DirectoryLockedError {
  return new DirectoryLockedError(
    `the log dir ${directory} is in use by ${holder}. Stop that process, or give this broker another directory in log.dirs.`
  )
}
