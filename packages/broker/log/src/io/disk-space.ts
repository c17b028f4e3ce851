import { statfs } from 'node:fs/promises'

interface BlockCounts {
  /** On Linux, this is only the preferred transfer size. Docker Desktop mounts report 256 times the block size. */
  readonly bsize: number
  /** The unit of the block counts. Older versions of Node do not report it (nodejs/node#62277). */
  readonly frsize?: number
  readonly blocks: number
  /** Includes the blocks that the file system reserves, which `bavail` excludes. */
  readonly bfree: number
  readonly bavail: number
}

/** If `bsize` is no larger than one page, it is taken as the unit of the block counts. */
const PAGE_BYTES = 4096

/** Caches the block size that `stat` reported for each path. */
const knownUnits = new Map<string, Promise<number | undefined>>()

export async function diskSpace(
  path: string,
  readCounts: (path: string) => Promise<BlockCounts> = statfs
): Promise<{ readonly freeBytes: number; readonly usedBytes: number; readonly totalBytes: number }> {
  const { bsize, frsize, blocks, bfree, bavail } = await readCounts(path)
  const isAmbiguous = !frsize && bsize > PAGE_BYTES && process.platform === 'linux'
  if (isAmbiguous && !knownUnits.has(path)) knownUnits.set(path, queryUnit(path))
  const unit = (isAmbiguous ? await knownUnits.get(path) : frsize) || bsize
  return { freeBytes: bavail * unit, usedBytes: (blocks - bfree) * unit, totalBytes: blocks * unit }
}

/** Returns undefined if there is no `stat` command. The GNU and BusyBox versions both accept these options. */
function queryUnit(path: string): Promise<number | undefined> {
  const { execFile } = process.getBuiltinModule('node:child_process')
  return new Promise((resolve) => {
    execFile('stat', ['-f', '-c', '%S', '--', path], { timeout: 10_000 }, (error, output) =>
      resolve(error === null ? Number(output) : undefined)
    )
  })
}
