import { execFile } from 'node:child_process'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { constants, getPriority, setPriority } from 'node:os'
import { promisify } from 'node:util'

const isLinux = process.platform === 'linux'

/** Memory is sampled less often on systems other than Linux, where each sample starts a `ps` process. */
export const MEMORY_SAMPLE_MS = isLinux ? 100 : 500

/** Returns 0 if the process has exited. */
export async function residentBytes(pid: number, platform = process.platform): Promise<number> {
  try {
    const kibibytes =
      platform === 'linux'
        ? /^VmRSS:\s*(\d+)/m.exec(await readFile(`/proc/${pid}/status`, 'latin1'))?.[1]
        : (await promisify(execFile)('ps', ['-o', 'rss=', '-p', String(pid)])).stdout
    return Number(kibibytes ?? 0) * 1024
  } catch {
    return 0
  }
}

/** Gives the process a lower CPU priority than the broker, and makes Linux's OOM killer choose it first. */
export async function lowerPriority(pid: number): Promise<void> {
  const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority
  const priority = Math.min(getPriority() + PRIORITY_BELOW_NORMAL, PRIORITY_LOW)
  const lower = async (id: number): Promise<void> => setPriority(id, priority)
  // On Linux, each thread has its own priority, which new threads inherit. A thread may exit at any time.
  const threads = isLinux ? await readdir(`/proc/${pid}/task`).catch(() => []) : [pid]
  await Promise.allSettled([
    ...threads.map((id) => lower(Number(id))),
    ...(isLinux ? [writeFile(`/proc/${pid}/oom_score_adj`, '1000')] : [])
  ])
}
