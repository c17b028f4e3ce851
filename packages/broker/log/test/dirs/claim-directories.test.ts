import { expect, test } from '@jest/globals'
import { type Logger, silentLogger } from '@gregor/base'
import { claimDirectories, type DirectoryLocks, memoryFileSystem } from '../../src/index.ts'

/**
 * Creates fake locks that record their calls. `trouble` maps directories to errors. `held` lists the files that another
 * process has locked.
 */
function locksWith({ trouble = {}, held = [] }: { trouble?: Record<string, Error>; held?: string[] } = {}) {
  const taken = new Set<string>()
  const locks: DirectoryLocks = {
    async acquire(directory) {
      const error = trouble[directory]
      if (error !== undefined) throw error
      taken.add(directory)
      return { release: async () => void taken.delete(directory) }
    },
    isHeld: async (path) => held.includes(path)
  }
  return { locks, taken }
}

const diskError = (code: string): Error => Object.assign(new Error(`${code}: no`), { code })
const directories = ['/a', '/b']
const claim = (locks: DirectoryLocks, fileSystem = memoryFileSystem(), logger: Logger = silentLogger) =>
  claimDirectories({ directories, metadataDirectory: '/a', locks, fileSystem, logger })

test('all directories are locked up front, and their locks can be reused by later callers or released', async () => {
  const { locks, taken } = locksWith()
  const claimed = await claim(locks)
  expect([...taken]).toEqual(directories)
  await (await claimed.locks.acquire('/b')).release()
  expect([...taken]).toEqual(directories)
  await claimed.release()
  expect([...taken]).toEqual([])
})

test('a log dir with a failed disk reports the failure when it is opened', async () => {
  const { locks } = locksWith({ trouble: { '/b': diskError('EIO') } })
  const claimed = await claim(locks)
  await expect(claimed.locks.acquire('/b')).rejects.toThrow('EIO')
})

test('all locks are released if the metadata log dir fails', async () => {
  const { locks, taken } = locksWith({ trouble: { '/a': diskError('EROFS') } })
  await expect(claim(locks)).rejects.toThrow(/it contains the metadata log: repair the disk, or correct log.dirs/)
  expect([...taken]).toEqual([])
})

test('a full disk aborts startup', async () => {
  const { locks, taken } = locksWith({ trouble: { '/b': diskError('ENOSPC') } })
  await expect(claim(locks)).rejects.toThrow('ENOSPC')
  expect([...taken]).toEqual([])
})

test('if 0.1.0 is running in another container, it is detected through its lock on the metadata log', async () => {
  const { locks, taken } = locksWith({ held: ['/a/metadata/LOCK'] })
  const fileSystem = memoryFileSystem()
  await (await claim(locks, fileSystem)).release()
  await fileSystem.makeDirectory('/a/metadata')
  await fileSystem.replaceFile('/a/metadata/LOCK', '')
  await expect(claim(locks, fileSystem)).rejects.toThrow(/in use by another process, perhaps in another container/)
  expect([...taken]).toEqual([])
})
