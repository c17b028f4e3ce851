// A killed process stays a zombie until its parent reaps it. In a container, PID 1 often does not reap processes.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { test } from '@jest/globals'
import { until } from '../until.ts'

/** Declares a test that needs `/proc`. */
export const onLinux: (title: string, run: () => Promise<void>) => void =
  process.platform === 'linux' ? test : test.skip

/** Runs Node under a parent that never reaps it, and returns its first line of output. `stop` ends the parent. */
export async function startWithoutReaper(args: readonly string[]) {
  const parent = spawn('sh', ['-c', '"$@" & exec sleep 120', 'sh', process.execPath, ...args], {
    stdio: ['ignore', 'pipe', 'inherit']
  })
  const exited = once(parent, 'exit')
  const stop = async (): Promise<void> => {
    parent.kill('SIGKILL')
    await exited
  }
  return { firstLine: String((await once(parent.stdout, 'data'))[0]).trim(), stop }
}

/** Whether the process is gone, or is a zombie whose threads have all ended. */
export async function hasExited(pid: number): Promise<boolean> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => undefined)
  return status === undefined || (/^State:\s+Z/m.test(status) && /^Threads:\s+1$/m.test(status))
}

export async function killToZombie(pid: number): Promise<void> {
  process.kill(pid, 'SIGKILL')
  await until(`process ${pid} is a zombie`, () => hasExited(pid))
}
