import * as fs from 'node:fs/promises'
import { hostname } from 'node:os'
import { join, resolve } from 'node:path'
import type { DirectoryLocks } from '../dirs/locks.ts'
import { LOCK_FILE, LOCK_HOLDER_FILE, SYSTEM_LOCK_FILE } from '../layout.ts'
import { lockFile } from './file-lock.ts'
import { lockedBy, takePidLock } from './pid-lock.ts'

/**
 * The directories that this process has locked, by device and inode. The OS would not stop the same process from
 * locking them again.
 */
const held = new Set<string>()

/** Takes an OS lock on each directory. Also takes a pid lock, for file systems that have no OS locks. */
export const nodeDirectoryLocks: DirectoryLocks = {
  async acquire(directory) {
    const { dev, ino } = await fs.stat(directory)
    const id = `${dev}:${ino}`
    if (held.has(id)) throw lockedBy(directory, `this same process (${process.pid}): the directory may be listed twice`)
    held.add(id)
    try {
      const lock = await takeBoth(directory)
      return {
        ...lock,
        async release() {
          if (held.has(id)) await lock.release()
          held.delete(id)
        }
      }
    } catch (error) {
      held.delete(id)
      throw error
    }
  },

  async isHeld(path) {
    const lock = await lockFile(path)
    if (lock.type === 'taken') await lock.release()
    return lock.type === 'held'
  }
}

async function takeBoth(directory: string): Promise<{ readonly weakness?: string; release(): Promise<void> }> {
  const [pidFile, holderFile] = [LOCK_FILE, LOCK_HOLDER_FILE].map((name) => resolve(join(directory, name))) as [
    string,
    string
  ]
  const system = await lockFile(resolve(join(directory, SYSTEM_LOCK_FILE)))
  if (system.type === 'held') throw lockedBy(directory, await holderOf(holderFile))
  const letGo = async (): Promise<void> => {
    if (system.type === 'taken') await system.release()
  }
  try {
    await takePidLock(directory, pidFile)
    await fs.writeFile(holderFile, `process ${process.pid} on host ${hostname()}, since ${new Date().toISOString()}\n`)
  } catch (error) {
    await letGo()
    throw error
  }
  return {
    ...(system.type === 'unsupported' ? { weakness: system.reason } : {}),
    async release() {
      await fs.rm(holderFile, { force: true })
      await fs.rm(pidFile, { force: true })
      await letGo()
    }
  }
}

/** Returns the description that the lock holder wrote. In a container, the host name is the container id. */
async function holderOf(path: string): Promise<string> {
  const text = await fs.readFile(path, 'utf8').catch(() => '')
  return text.trim() || 'another process, perhaps in another container'
}
