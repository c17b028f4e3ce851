import { constants } from 'node:fs'
import { readdir, readFile, readlink } from 'node:fs/promises'
import { until } from '../../../../../test/support/until.ts'

/** Counts the file descriptors of this process that have O_DIRECT set and refer to files in `directory`. */
export async function directDescriptors(directory: string): Promise<number> {
  let count = 0
  for (const descriptor of process.platform === 'linux' ? await readdir('/proc/self/fd') : []) {
    const target = await readlink(`/proc/self/fd/${descriptor}`).catch(() => '')
    if (!target.startsWith(directory)) continue
    // A writer may have closed the descriptor in the meantime.
    const info = await readFile(`/proc/self/fdinfo/${descriptor}`, 'utf8').catch(() => '')
    const flags = /^flags:\s*(\d+)/m.exec(info)?.[1] ?? '0'
    if ((Number.parseInt(flags, 8) & constants.O_DIRECT) !== 0) count++
  }
  return count
}

export async function untilDescriptorsClosed(directory: string): Promise<void> {
  await until('the direct descriptors are closed', async () => (await directDescriptors(directory)) === 0)
}
