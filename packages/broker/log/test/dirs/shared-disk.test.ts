import { expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { DiskSpace } from '../../src/dirs/disk-space.ts'
import { memoryFileSystem } from '../../src/index.ts'
import { runPendingWork } from '../support/logs.ts'

const MEBIBYTE = 1024 * 1024
const reservedBytes = defaultBrokerConfig['log.dir.reserved.bytes']

/** Log dirs on one disk. The periodic measurement never runs, as if the whole test took less than a second. */
async function sharedDisk(freeBytes: number, dirCount: number) {
  const fileSystem = memoryFileSystem()
  const disk = { freeBytes, measurements: 0 }
  fileSystem.room = () => {
    disk.measurements++
    return disk.freeBytes
  }
  const options = { fileSystem, path: '/data', reservedBytes, isFull: () => false, logger: silentLogger }
  const dirs = Array.from({ length: dirCount }, () => new DiskSpace(options))
  for (const dir of dirs) await dir.measure()
  disk.measurements = 0
  const write = (dir: DiskSpace, bytes: number): void => {
    dir.append(bytes)
    disk.freeBytes -= bytes
    dir.wrote(bytes)
  }
  return { fileSystem, disk, dirs, write }
}

test.each([
  { dirCount: 1, leftMiB: 255 },
  { dirCount: 3, leftMiB: 248 },
  { dirCount: 32, leftMiB: 128 }
])('a disk with $dirCount busy log dir(s) keeps at least $leftMiB MiB free', async ({ dirCount, leftMiB }) => {
  for (const freeMiB of [300, 777, 5000]) {
    const { disk, dirs, write } = await sharedDisk(freeMiB * MEBIBYTE, dirCount)
    for (let round = 0; round < freeMiB && dirs.some(({ isShort }) => !isShort); round++) {
      for (const dir of dirs) if (dir.clientRefusal() === undefined) write(dir, MEBIBYTE)
      await runPendingWork(1)
    }
    expect(disk.freeBytes).toBeGreaterThanOrEqual(leftMiB * MEBIBYTE)
    expect(disk.freeBytes).toBeLessThanOrEqual(reservedBytes)
  }
})

test('writes do not trigger a measurement while the disk is far from full', async () => {
  const { disk, dirs, write } = await sharedDisk(100_000 * MEBIBYTE, 1)
  for (let count = 0; count < 700; count++) write(dirs[0]!, MEBIBYTE)
  await runPendingWork()
  expect(disk.measurements).toBe(0)
})

test('writes trigger only one measurement while the disk does not respond', async () => {
  const { fileSystem, dirs, write } = await sharedDisk(2 * reservedBytes, 1)
  let queries = 0
  fileSystem.intercept(() => new Promise<void>(() => queries++))
  for (let count = 0; count < 100; count++) write(dirs[0]!, MEBIBYTE)
  await runPendingWork()
  expect(queries).toBe(1)
})

test('a measurement subtracts unwritten bytes, including those that are appended while it runs', async () => {
  const { dirs } = await sharedDisk(100_000 * MEBIBYTE, 1)
  const dir = dirs[0]!
  dir.append(100 * MEBIBYTE)
  const measured = dir.measure()
  dir.append(20 * MEBIBYTE)
  await measured
  expect(dir.freeBytes).toBe(99_880 * MEBIBYTE)
})
