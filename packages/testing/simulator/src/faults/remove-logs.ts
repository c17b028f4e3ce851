import type { MemoryFileSystem } from '@gregor/log'
import { mainDir, spareDir } from '../world/sim-disk.ts'

const PARTITION_DIRECTORY = /-\d+$/

/** Removes all partition directories of a stopped node. The node keeps its identity, so the controller still trusts it. */
export async function removeLogs(disk: MemoryFileSystem): Promise<void> {
  disk.intercept(undefined)
  for (const dir of [mainDir, spareDir]) {
    if ((await disk.stat(dir)) === undefined) continue
    for (const name of await disk.list(dir)) {
      if (PARTITION_DIRECTORY.test(name)) await disk.removeDirectory(`${dir}/${name}`)
    }
    await disk.syncDirectory(dir)
  }
}
