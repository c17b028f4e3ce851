import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, readdir, rm, utimes } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { killToZombie, onLinux, startWithoutReaper } from '../../../../../test/support/clients/zombies.ts'

let directory = ''
const stops: (() => Promise<void>)[] = []
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-lock-'))
})
afterEach(async () => {
  for (const stop of stops.splice(0)) await stop()
  await rm(directory, { recursive: true, force: true })
})

const compiled = new URL('../../dist/io/node-directory-locks.js', import.meta.url).href

/** Locks the directory from another process. In that process, the named `fs` functions fail as they do on Windows. */
async function lockWithout(...forbidden: readonly ('symlink' | 'link')[]) {
  const program = `
    for (const syscall of ${JSON.stringify(forbidden)}) {
      fs.promises[syscall] = async () => { throw Object.assign(new Error('EPERM'), { code: 'EPERM', syscall }) }
    }
    import(${JSON.stringify(compiled)})
      .then(({ nodeDirectoryLocks }) => nodeDirectoryLocks.acquire(process.argv[1]))
      .then((lock) => { globalThis.lock = lock; return lock.weakness ? 'weak' : 'taken' }, (error) => error.message)
      .then(console.log)
    process.stdin.resume()`
  const child = spawn(process.execPath, ['-e', program, directory], { stdio: ['pipe', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL')
    await exited
  }
  stops.push(kill)
  return { result: String((await once(child.stdout, 'data'))[0]).trim(), kill }
}

/** Simulates a process in another container, where the pid in this file cannot be checked. */
const hidePid = (): Promise<void> => rm(join(directory, '.lock'))

test('the lock excludes other processes even without the pid file, and even if only some processes can use symbolic links', async () => {
  const first = await lockWithout('symlink')
  expect(first.result).toBe('taken')
  await hidePid()
  expect((await lockWithout()).result).toContain('is in use by process')
  expect((await lockWithout('symlink')).result).toContain('is in use by process')
  await first.kill()
  expect((await lockWithout()).result).toBe('taken')
  await hidePid()
  expect((await lockWithout('symlink')).result).toContain('is in use by process')
})

test('if links are not supported, the lock reports that it does not work across containers, but still excludes other processes by pid', async () => {
  expect((await lockWithout('symlink', 'link')).result).toBe('weak')
  expect((await lockWithout('symlink', 'link')).result).toContain('is in use by process')
})

onLinux('a killed process loses the lock even while it is still a zombie', async () => {
  const program = `import(${JSON.stringify(compiled)})
    .then(({ nodeDirectoryLocks }) => nodeDirectoryLocks.acquire(process.argv[1]))
    .then(() => console.log(process.pid))
    setTimeout(() => {}, 60_000)`
  const holder = await startWithoutReaper(['-e', program, directory])
  stops.push(holder.stop)
  await killToZombie(Number(holder.firstLine))
  expect((await lockWithout()).result).toBe('taken')
})

test('a lock directory that a killed process left behind is removed', async () => {
  await mkdir(join(directory, '.lock-old'))
  await utimes(join(directory, '.lock-old'), 0, 0)
  await lockWithout('symlink')
  expect((await readdir(directory)).sort()).toEqual(['.lock', '.lock.holder', '.lock.system'])
})
