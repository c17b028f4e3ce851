import fs from 'node:fs'
import { mkdtemp, open, readFile, rename, rm, statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FileHandle } from '@gregor/base'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { nodeFileSystem } from '../../src/index.ts'
import { IDLE_MAX, OPEN_MAX } from '../../src/io/direct-descriptor.ts'
import { DirectWriter } from '../../src/io/direct-writer.ts'
import { HUGE_PAGE_BYTES } from '../../src/io/huge-pages.ts'
import { Stages } from '../../src/io/stages.ts'
import { directDescriptors, untilDescriptorsClosed } from '../support/direct-io.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { until } from '../../../../../test/support/until.ts'

const KIBIBYTE = 1024
const isLinux = process.platform === 'linux'

async function openFile(path: string, stages?: Stages) {
  const handle = await open(path, 'w+')
  let bufferedBytes = 0
  const writeBuffered = async (chunks: readonly Uint8Array[], position: number): Promise<void> => {
    const { bytesWritten } = await handle.writev(chunks, position)
    bufferedBytes += bytesWritten
  }
  const writer = new DirectWriter(handle.fd, writeBuffered, stages)
  return {
    write: (chunks: readonly Uint8Array[], position: number) => writer.write(chunks, position),
    bufferedBytes: () => bufferedBytes,
    truncate: (size: number) => handle.truncate(size),
    close() {
      writer.close()
      return handle.close()
    }
  }
}

const noise = Buffer.from(seededRandom(1).bytes(65_537))
const bytesOf = (length: number, seed: number): Buffer => Buffer.alloc(length, noise.subarray(seed))

const stopTimeouts = (): unknown => jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] })

// /dev/shm is a tmpfs, so it exercises the buffered fallback.
describe.each([tmpdir(), ...(isLinux ? ['/dev/shm'] : [])])('direct writes in %s', (parent) => {
  let directory = ''
  let isDirect = false
  beforeEach(async () => {
    directory = await mkdtemp(join(parent, 'gregor-direct-'))
    isDirect = isLinux && [0xef53, 0x58465342].includes((await statfs(directory)).type)
  })
  afterEach(async () => {
    jest.useRealTimers()
    jest.restoreAllMocks()
    await untilDescriptorsClosed(directory)
    await rm(directory, { recursive: true, force: true })
  })

  // This test comes first, because an earlier write counts toward the limit until its close callback has run.
  test('use a limited number of extra descriptors for concurrent writes', async () => {
    const count = 2 * OPEN_MAX
    const handle = await open(join(directory, 'file'), 'w+')
    const blocked: (() => void)[] = []
    const writeBuffered = (): Promise<void> =>
      blocked.length < count ? new Promise((resolve) => blocked.push(resolve)) : Promise.resolve()
    const writes = Array.from({ length: count }, (_, index) =>
      new DirectWriter(handle.fd, writeBuffered).write([bytesOf(200_000, index)], 1)
    )
    await until('all writes have started', () => blocked.length === count)
    const descriptors = await directDescriptors(directory)
    for (const resume of blocked) resume()
    await Promise.all(writes)
    await handle.close()
    expect(descriptors).toBe(isDirect ? OPEN_MAX : 0)
  })

  test('store the same bytes as buffered writes, regardless of alignment and even when they are interleaved with reads and truncations', async () => {
    const random = seededRandom(5)
    const path = join(directory, 'file')
    const file = await openFile(path)
    const sizes = [256 * KIBIBYTE, 1, 192 * KIBIBYTE, 4095, 1024 * KIBIBYTE + 4096, 2500 * KIBIBYTE + 7]
    let expected = Buffer.alloc(0)
    let writtenBytes = 0
    for (let round = 0; round < 18; round++) {
      const bytes = bytesOf((sizes[round] ?? random.int(600 * KIBIBYTE)) || 1, round)
      const cuts = [0, random.int(bytes.length), random.int(bytes.length), bytes.length].sort((a, b) => a - b)
      const chunks = cuts.slice(1).map((end, index) => bytes.subarray(cuts[index], end))
      await file.write(chunks, expected.length)
      writtenBytes += bytes.length
      expected = Buffer.concat([expected, bytes])
      expect((await readFile(path)).equals(expected)).toBe(true)
      if (round < sizes.length || round % 3 !== 0) continue
      expected = expected.subarray(0, expected.length - random.int(300 * KIBIBYTE))
      await file.truncate(expected.length)
    }
    expect(file.bufferedBytes() < writtenBytes).toBe(isDirect)
    await file.close()
  })

  test('use the page cache only for the unaligned ends, if the file system supports direct I/O', async () => {
    const file = await openFile(join(directory, 'file'))
    const bytes = 96 + 3000 * KIBIBYTE + 50
    await file.write([bytesOf(bytes, 0)], 4000)
    await file.close()
    expect(file.bufferedBytes()).toBe(isDirect ? 96 + 50 : bytes)
  })

  test('use the page cache only for the last block of each append, even if the caller reuses its buffer', async () => {
    const path = join(directory, 'file')
    const file = await openFile(path)
    const bytes = 256 * KIBIBYTE + 100
    for (let index = 0; index < 3; index++) {
      const chunk = bytesOf(bytes, index)
      await file.write([chunk], index * bytes)
      chunk.fill(0)
    }
    await file.close()
    expect((await readFile(path)).equals(Buffer.concat([0, 1, 2].map((index) => bytesOf(bytes, index))))).toBe(true)
    expect(file.bufferedBytes()).toBe(isDirect ? 100 + 200 + 300 : 3 * bytes)
  })

  test('continue from the last block if a flush wrote that block separately', async () => {
    const path = join(directory, 'file')
    const file = await openFile(path)
    const expected = bytesOf(512 * KIBIBYTE + 200, 0)
    const cuts = [0, 256 * KIBIBYTE, 256 * KIBIBYTE + 5000, 512 * KIBIBYTE, expected.length]
    for (const [index, end] of cuts.slice(1).entries())
      await file.write([expected.subarray(cuts[index], end)], cuts[index]!)
    await file.close()
    expect((await readFile(path)).equals(expected)).toBe(true)
    expect(file.bufferedBytes()).toBe(isDirect ? 5000 + 200 : expected.length)
  })

  test('do not store the last block of a failed write as part of the next write', async () => {
    const path = join(directory, 'file')
    const handle = await open(path, 'w+')
    let isFull = true
    const writer = new DirectWriter(handle.fd, async (chunks, position) => {
      if (isFull) throw new Error('The disk is full')
      await handle.writev(chunks, position)
    })
    const [alignedBytes, second] = [256 * KIBIBYTE, bytesOf(300_001, 1)]
    await expect(writer.write([bytesOf(alignedBytes + 100, 0)], 0)).rejects.toThrow('The disk is full')
    isFull = false
    await writer.write([second], alignedBytes + 100)
    await handle.close()
    expect((await readFile(path)).subarray(alignedBytes).equals(Buffer.concat([Buffer.alloc(100), second]))).toBe(true)
  })

  test.each<[string, (file: FileHandle, position: number) => Promise<void>]>([
    ['a buffered write', (file, position) => file.write([Buffer.alloc(10)], position)],
    ['a small uncached write', (file, position) => file.write([Buffer.alloc(10)], position, 'uncached')],
    ['a truncation', (file, position) => file.truncate(position)]
  ])('do not restore bytes of the last block that %s has changed', async (_, clearEnd) => {
    const path = join(directory, 'file')
    const file = await nodeFileSystem.open(path, 'create')
    const [first, second] = [bytesOf(300_001, 0), bytesOf(300_001, 1)]
    await file.write([first], 0, 'uncached')
    await clearEnd(file, first.length - 10)
    await file.write([second], first.length, 'uncached')
    await file.close()
    expect((await readFile(path)).equals(Buffer.concat([first.subarray(0, -10), Buffer.alloc(10), second]))).toBe(true)
  })

  test('leave no stale page in the cache if the last block is read during each append', async () => {
    const path = join(directory, 'file')
    const file = await nodeFileSystem.open(path, 'create')
    const bytes = 200_001
    const expected = bytesOf(40 * bytes, 0)
    await file.write([expected.subarray(0, bytes)], 0, 'uncached')
    for (let end = bytes; end < expected.length; end += bytes) {
      const readEnd = async (): Promise<void> => {
        const found = Buffer.alloc(100)
        for (let attempt = 0; attempt < 10; attempt++) {
          await file.read(found, end - 100)
          expect(found.equals(expected.subarray(end - 100, end))).toBe(true)
        }
      }
      await Promise.all([file.write([expected.subarray(end, end + bytes)], end, 'uncached'), readEnd()])
    }
    await file.sync()
    await file.close()
    expect((await readFile(path)).equals(expected)).toBe(true)
  })

  test.each([
    ['aligned memory is unavailable', () => undefined],
    ['the disk rejects the alignment', () => new Uint8Array(HUGE_PAGE_BYTES + 1).subarray(1)]
  ])('fall back to buffered writes if %s', async (_, allocate) => {
    const path = join(directory, 'file')
    const file = await openFile(path, new Stages(HUGE_PAGE_BYTES / 2, allocate))
    await file.write([bytesOf(300_001, 0)], 0)
    await file.write([bytesOf(300_001, 1)], 300_001)
    await file.close()
    expect((await readFile(path)).equals(Buffer.concat([bytesOf(300_001, 0), bytesOf(300_001, 1)]))).toBe(true)
  })

  test('still go to the open file after it was renamed and another file was created at its path', async () => {
    const [path, moved] = [join(directory, 'file'), join(directory, 'moved')]
    const file = await openFile(path)
    await rename(path, moved)
    await nodeFileSystem.replaceFile(path, 'other')
    await file.write([bytesOf(300 * KIBIBYTE, 0)], 0)
    await file.close()
    expect((await readFile(moved)).equals(bytesOf(300 * KIBIBYTE, 0))).toBe(true)
    expect(await readFile(path, 'utf8')).toBe('other')
  })

  test('bypass the page cache for each of 40 open files', async () => {
    const files = await Promise.all(Array.from({ length: 40 }, (_, index) => openFile(join(directory, `${index}`))))
    for (const file of files) {
      await file.write([bytesOf(256 * KIBIBYTE, 0)], 0)
      await untilDescriptorsClosed(directory)
    }
    await Promise.all(files.map((file) => file.close()))
    expect(files.filter((file) => file.bufferedBytes() === 0)).toHaveLength(isDirect ? 40 : 0)
  })

  test('share one descriptor between consecutive writes, and close it with the file', async () => {
    stopTimeouts()
    const opens = jest.spyOn(fs, 'openSync')
    const file = await openFile(join(directory, 'file'))
    for (let index = 0; index < 5; index++) await file.write([bytesOf(200_000, index)], index * 200_000)
    await file.close()
    expect(opens.mock.calls.filter(([path]) => String(path).startsWith('/proc/'))).toHaveLength(isDirect ? 1 : 0)
  })

  test('keep only a few unused descriptors, so that other files can still bypass the page cache', async () => {
    stopTimeouts()
    const closes = jest.spyOn(fs, 'close')
    const count = OPEN_MAX - 2
    const files = await Promise.all(Array.from({ length: count }, (_, index) => openFile(join(directory, `${index}`))))
    for (const file of files) await file.write([bytesOf(256 * KIBIBYTE, 0)], 0)
    const closed = closes.mock.calls.length
    await Promise.all(files.map((file) => file.close()))
    expect(closed).toBeGreaterThanOrEqual(isDirect ? count - IDLE_MAX : 0)
    expect(files.filter((file) => file.bufferedBytes() === 0)).toHaveLength(isDirect ? count : 0)
  })

  test.each<[string, (writer: DirectWriter) => void]>([
    ['the idle timeout expires', () => jest.advanceTimersByTime(1000)],
    ['the file is closed', (writer) => writer.close()]
  ])('keep the descriptor of a write in progress if %s', async (_, interrupt) => {
    stopTimeouts()
    const handle = await open(join(directory, 'file'), 'w+')
    const closes = jest.spyOn(fs, 'close')
    let closedDuringWrite = -1
    const writer: DirectWriter = new DirectWriter(handle.fd, async (_chunks, position) => {
      if (position !== 1) return
      interrupt(writer)
      closedDuringWrite = closes.mock.calls.length
    })
    await writer.write([bytesOf(200_000, 0)], 0)
    await writer.write([bytesOf(200_000, 1)], 1)
    writer.close()
    await handle.close()
    expect(closedDuringWrite).toBe(0)
  })

  test('store the right bytes if 40 files are written concurrently', async () => {
    const paths = Array.from({ length: 40 }, (_, index) => join(directory, `file-${index}`))
    const files = await Promise.all(paths.map((path) => openFile(path)))
    await Promise.all(files.map((file, index) => file.write([bytesOf(200_000, index)], 0)))
    await Promise.all(files.map((file) => file.close()))
    for (const [index, path] of paths.entries())
      expect((await readFile(path)).equals(bytesOf(200_000, index))).toBe(true)
  })
})
