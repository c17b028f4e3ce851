import { execFileSync } from 'node:child_process'
import { mkdtemp, rm, statfs, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type Clock, type Scheduler, ShortageRetry, silentLogger } from '@gregor/base'
import { createLevelRaftStorage, type RaftStorage, type RaftWrite } from '../../src/index.ts'

const time: Clock & Scheduler = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs)
    return { cancel: () => clearTimeout(timer) }
  },
  defer: (task) => void setImmediate(task)
}

const write = (index: number, bytes: number): RaftWrite => ({
  snapshot: undefined,
  entries: [{ index, term: 1, kind: 'normal', data: Buffer.alloc(bytes, index) }],
  hardState: { term: 1, vote: 1, commit: 0 },
  sync: true
})

/** Mounting a separate disk requires root. */
const mayMount = process.platform === 'linux' && process.getuid?.() === 0

describe('the metadata log on a full disk', () => {
  let disk = ''
  beforeAll(async () => {
    disk = await mkdtemp(join(tmpdir(), 'gregor-full-'))
    if (mayMount) execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'gregor-test', disk])
  })
  afterAll(async () => {
    if (mayMount) execFileSync('umount', [disk])
    await rm(disk, { recursive: true })
  })

  const open = (expectExisting: boolean): RaftStorage =>
    createLevelRaftStorage(
      { directory: join(disk, 'metadata'), nodeId: 1, directoryId: 'd', expectExisting, sealed: true },
      silentLogger,
      new ShortageRetry({ clock: time, scheduler: time, logger: silentLogger })
    )

  /** Fills the disk until only `left` bytes are free. */
  const fill = async (left: number): Promise<void> => {
    const { bavail, bsize } = await statfs(disk)
    await writeFile(join(disk, 'ballast'), Buffer.alloc(bavail * bsize - left))
  }

  const testOnDisk = mayMount ? test : test.skip
  testOnDisk('waits for free space, and then keeps everything that was written', async () => {
    const storage = open(false)
    await storage.load()
    await storage.write({
      ...write(1, 1000),
      origin: { directoryId: 'd', firstVoters: [], contacts: [], joining: true }
    })
    await fill(8192)
    let written = false
    // Write more data than the disk can hold, so that only part of the write is stored.
    const writing = storage.write(write(2, 100_000)).then(() => (written = true))
    await new Promise((resolve) => setTimeout(resolve, 500))
    expect(written).toBe(false)
    await rm(join(disk, 'ballast'))
    await writing
    for (let index = 3; index < 10; index++) await storage.write(write(index, 50_000))
    await storage.close()
    const again = open(true)
    const { entries, lost } = await again.load()
    expect(lost).toBeUndefined()
    expect(entries.map(({ index, data }) => [index, data.length])).toEqual([
      [1, 1000],
      [2, 100_000],
      ...[3, 4, 5, 6, 7, 8, 9].map((index) => [index, 50_000])
    ])
    await again.close()
  })
})
