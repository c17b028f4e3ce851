import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, statfs, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { DirectoryLockedError, nodeFileSystem, nodeDirectoryLocks } from '../../src/index.ts'
import { append, flushed, openLogs, orders, readAll, smallLog, valuesOf } from '../support/logs.ts'

let directory = ''
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-log-'))
})
afterEach(() => rm(directory, { recursive: true, force: true }))

describe('nodeFileSystem', () => {
  test('reports the free disk space', async () => {
    const { bavail, blocks, bsize } = await statfs(directory)
    const freeBytes = await nodeFileSystem.freeBytes(directory)
    expect((await nodeFileSystem.diskSize(directory)).totalBytes).toBe(blocks * bsize)
    // Other processes write to the same disk concurrently.
    expect(Math.abs(freeBytes - bavail * bsize)).toBeLessThan(1 << 30)
    expect(freeBytes).toBeGreaterThan(0)
    await expect(nodeFileSystem.freeBytes(join(directory, 'missing'))).rejects.toMatchObject({ code: 'ENOENT' })
  })

  test('writes many chunks at any position with a single call, and reads them back', async () => {
    const path = join(directory, 'file')
    const file = await nodeFileSystem.open(path, 'create')
    const chunks = Array.from({ length: 2500 }, (_, index) => Buffer.from(`${index},`))
    await file.write(chunks, 3)
    await file.write([Buffer.from('abc')], 0)
    await file.write([], 0)
    await file.sync()
    const whole = Buffer.concat([Buffer.from('abc'), ...chunks])
    const read = Buffer.alloc(whole.length + 10)
    expect(await file.read(read, 0)).toBe(whole.length)
    expect(read.subarray(0, whole.length).equals(whole)).toBe(true)
    expect(await file.size()).toBe(whole.length)
    await file.truncate(5)
    expect(await file.read(read, 3)).toBe(2)
    await file.close()
    await expect(nodeFileSystem.open(join(directory, 'none'), 'write')).rejects.toMatchObject({ code: 'ENOENT' })
  })

  test('replaces, renames, lists and removes files', async () => {
    const path = join(directory, 'sub', 'file')
    await nodeFileSystem.makeDirectory(join(directory, 'sub'))
    await nodeFileSystem.replaceFile(path, 'one')
    await nodeFileSystem.replaceFile(path, Buffer.from('two'))
    expect((await nodeFileSystem.readFile(path)).toString()).toBe('two')
    expect(await nodeFileSystem.stat(path)).toMatchObject({ size: 3, folder: false })
    expect(await nodeFileSystem.stat(join(directory, 'sub'))).toMatchObject({ folder: true })
    expect(await nodeFileSystem.stat(join(directory, 'none'))).toBeUndefined()
    await nodeFileSystem.rename(path, `${path}2`)
    expect(await nodeFileSystem.list(join(directory, 'sub'))).toEqual(['file2'])
    await nodeFileSystem.syncDirectory(directory)
    await nodeFileSystem.remove(`${path}2`)
    await nodeFileSystem.remove(`${path}2`)
    await nodeFileSystem.removeDirectory(join(directory, 'sub'))
    expect(await nodeFileSystem.list(directory)).toEqual([])
  })
})

describe('logs on a real disk', () => {
  const open = () => openLogs(nodeFileSystem, { directories: [directory], locks: nodeDirectoryLocks })

  test('survive a clean shutdown', async () => {
    const logs = await open()
    const log = await logs.open(orders, { ...smallLog, 'segment.bytes': 2000 })
    for (let index = 0; index < 100; index++) append(log, [`value ${index}`, 'x'.repeat(index)])
    await flushed(log)
    const content = await readAll(log)
    await logs.close()
    const again = await open()
    expect(again.cleanShutdown).toBe(true)
    const reopened = await again.open(orders, smallLog)
    expect((await readAll(reopened)).equals(content)).toBe(true)
    await again.close()
  })

  test('are recovered after a torn write', async () => {
    const logs = await open()
    const log = await logs.open(orders, smallLog)
    for (let index = 0; index < 10; index++) append(log, [`value ${index}`])
    await logs.close()
    await rm(join(directory, '.kafka_cleanshutdown'))
    await rm(join(directory, 'recovery-point-offset-checkpoint'))
    const path = join(directory, 'orders-0', '00000000000000000000.log')
    await writeFile(path, (await readFile(path)).subarray(0, -7))
    const again = await open()
    expect(await valuesOf(await again.open(orders, smallLog))).toHaveLength(9)
    await again.close()
  })
})

describe('the lock of a log dir', () => {
  test('prevents the same process from opening the dir twice', async () => {
    const lock = await nodeDirectoryLocks.acquire(directory)
    await expect(nodeDirectoryLocks.acquire(directory)).rejects.toThrow(DirectoryLockedError)
    await lock.release()
    await (await nodeDirectoryLocks.acquire(directory)).release()
    // The file for the OS lock is kept, because removing it could break another process's lock.
    expect(await nodeFileSystem.list(directory)).toEqual(['.lock.system'])
  })

  test('a lock conflict names the process that holds the lock and says what to do', async () => {
    const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' })
    try {
      const stat = await readFile(`/proc/${other.pid}/stat`, 'utf8').catch(() => '')
      const startTime = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? ''
      await writeFile(join(directory, '.lock'), `${other.pid}\n${startTime}\n`)
      await expect(nodeDirectoryLocks.acquire(directory)).rejects.toThrow(
        new RegExp(`${directory} is in use by process ${other.pid}\\. Stop that process, or .* log\\.dirs`)
      )
    } finally {
      other.kill('SIGKILL')
      await once(other, 'exit')
    }
    await (await nodeDirectoryLocks.acquire(directory)).release()
  })

  test.each(['', 'garbage', `${process.pid}\n0\n`, '999999999\n12\n'])(
    'is taken over from a dead holder (%j)',
    async (content) => {
      await writeFile(join(directory, '.lock'), content)
      const lock = await nodeDirectoryLocks.acquire(directory)
      expect((await readFile(join(directory, '.lock'), 'utf8')).split('\n')[0]).toBe(String(process.pid))
      await lock.release()
    }
  )
})
