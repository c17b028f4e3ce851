import { CLEAN_SHUTDOWN_FILE, type MemoryFileSystem } from '@gregor/log'
import type { SeededRandom } from '../world/random.ts'
import { mainDir } from '../world/sim-disk.ts'

const PARTITION_DIRECTORY = /-\d+$/
const COMPANION = /\.(index|timeindex|txnindex|snapshot)$|^leader-epoch-checkpoint$/

/**
 * Removes one file from each log of a node: a closed segment, or a file that can be rebuilt. Does nothing unless the
 * node has shut down cleanly, because a crash can keep it from noting its newest files.
 */
export async function removeFiles(disk: MemoryFileSystem, random: SeededRandom): Promise<void> {
  if ((await disk.stat(`${mainDir}/${CLEAN_SHUTDOWN_FILE}`)) === undefined) return
  for (const directory of (await disk.list(mainDir)).filter((name) => PARTITION_DIRECTORY.test(name))) {
    const path = `${mainDir}/${directory}`
    const names = await disk.list(path)
    const segments = names.filter((name) => name.endsWith('.log')).slice(0, -1)
    const aborted = names.filter((name) => name.endsWith('.txnindex'))
    const kinds = [segments, aborted, names.filter((name) => COMPANION.test(name))].filter(({ length }) => length > 0)
    const name = random.pick(random.pick(kinds) ?? [])
    if (name === undefined) continue
    await disk.remove(`${path}/${name}`)
    await disk.syncDirectory(path)
  }
}
