import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'

/** Idle brokers free a few blocks per second when they replace their checkpoint files. */
const IDLE_SECTORS_PER_SECOND = 2048
const WAIT_SECONDS_MAX = 120
/** The position of "sectors discarded" in a line of /proc/diskstats. */
const DISCARDED_SECTORS_FIELD = 16

/**
 * Waits until the disk has finished the work left by earlier runs, which would slow down the next run. `sync` writes
 * Kafka's dirty pages. On a file system mounted with `discard`, Linux keeps discarding the blocks of deleted files after
 * `sync` has returned, and flushes are about ten times slower until it is done.
 */
export async function waitForIdleDisk() {
  await promisify(execFile)('sync')
  if (process.platform !== 'linux') return
  let before = await discardedSectors()
  for (let second = 0; second < WAIT_SECONDS_MAX; second++) {
    await pause(1000)
    const after = await discardedSectors()
    if (after - before <= IDLE_SECTORS_PER_SECOND) return
    before = after
  }
  console.error(`A disk is still discarding blocks after ${WAIT_SECONDS_MAX} s, which may slow down the next run.`)
}

async function discardedSectors() {
  const lines = (await readFile('/proc/diskstats', 'utf8')).trim().split('\n')
  return lines.reduce((sum, line) => sum + Number(line.trim().split(/\s+/)[DISCARDED_SECTORS_FIELD] ?? 0), 0)
}
