import { mkdir, open, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { LocalClusterLayout } from '@gregor/server'
import { run } from '../../support/run.ts'

/** The file that fills a broker's disk. */
export interface Ballast {
  readonly broker: number
  /** Uses up all remaining disk space. */
  fill(): Promise<void>
  /** Frees the space again. */
  free(): Promise<void>
  unmount(): Promise<void>
}

/** The health engine warns if a disk has less than 1 GiB free, so this disk must be larger than that. */
const sizeMiB = 1280
const chunk = Buffer.alloc(1 << 20)

/** Mounts a small tmpfs for the last broker. Returns undefined if this process is not allowed to mount file systems. */
export async function mountSmallDisk({ brokers }: LocalClusterLayout): Promise<Ballast | undefined> {
  const { id, dataFolder } = brokers.at(-1)!
  const directory = dirname(dataFolder)
  await mkdir(directory, { recursive: true })
  const mounted = await run('mount', ['-t', 'tmpfs', '-o', `size=${sizeMiB}m`, 'gregor-test', directory]).catch(
    () => undefined
  )
  if (mounted?.code !== 0) return undefined
  const file = join(directory, 'ballast')
  return {
    broker: id,
    fill: () => fillWith(file),
    free: () => rm(file, { force: true }),
    unmount: async () => void (await run('umount', ['-l', directory]))
  }
}

async function fillWith(file: string): Promise<void> {
  const handle = await open(file, 'w')
  try {
    // The broker is also writing to this disk, so keep filling it until even a one-byte write fails.
    for (let bytes = chunk.length; bytes >= 1; bytes = Math.floor(bytes / 2)) {
      while (await fits(handle.write(chunk, 0, bytes)));
    }
  } finally {
    await handle.close()
  }
}

async function fits(write: Promise<unknown>): Promise<boolean> {
  return write.then(
    () => true,
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOSPC') return false
      throw error
    }
  )
}
