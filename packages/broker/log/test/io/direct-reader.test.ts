import { mkdtemp, open, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { allocateAlignedPages } from '../../src/io/aligned-pages.ts'
import { DirectReader, READS_MAX } from '../../src/io/direct-reader.ts'
import { fileSystemType } from '../../src/io/file-system-type.ts'
import { HUGE_PAGE_BYTES } from '../../src/io/huge-pages.ts'
import { Stages } from '../../src/io/stages.ts'
import { untilDescriptorsClosed } from '../support/direct-io.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const MEBIBYTE = 1024 * 1024
const isLinux = process.platform === 'linux'
const content = Buffer.alloc(6 * MEBIBYTE + 1234, seededRandom(1).bytes(65_537))
const noStages = new Stages(HUGE_PAGE_BYTES, () => undefined)

interface System {
  readonly isCached?: (position: number) => boolean | undefined
  readonly stages?: Stages
  readonly isAligned?: () => boolean
}

// /dev/shm is a tmpfs, so the reader must leave everything there to the buffered read.
describe.each([tmpdir(), ...(isLinux ? ['/dev/shm'] : [])])('direct reads in %s', (parent) => {
  let directory = ''
  let isDirect = false
  let file: Awaited<ReturnType<typeof open>>
  const readers: DirectReader[] = []
  beforeEach(async () => {
    directory = await mkdtemp(join(parent, 'gregor-direct-'))
    isDirect = isLinux && (await fileSystemType(directory)) !== undefined
    // The file is not synced, so a direct read must also see data that is only in the page cache.
    await writeFile(join(directory, 'file'), content)
    file = await open(join(directory, 'file'), 'r+')
  })
  afterEach(async () => {
    for (const reader of readers.splice(0)) reader.close()
    await untilDescriptorsClosed(directory)
    await file.close()
    await rm(directory, { recursive: true, force: true })
  })

  function readerOf(system: System = {}): DirectReader {
    const { isCached = () => false, stages = new Stages(HUGE_PAGE_BYTES), isAligned = () => false } = system
    const reader = new DirectReader(file.fd, { isCached }, { stages, isAligned })
    readers.push(reader)
    return reader
  }

  async function read(reader: DirectReader, position: number, length: number): Promise<Buffer> {
    const target = Buffer.alloc(length)
    return target.subarray(0, await reader.read(target, position))
  }

  const expected = (position: number, length: number): Buffer =>
    isDirect ? content.subarray(position, position + length) : Buffer.alloc(0)

  test('return the right bytes for any alignment and length, and stop at the end of the file', async () => {
    const random = seededRandom(2)
    const reader = readerOf()
    const ranges = [
      [0, MEBIBYTE],
      [4095, 1],
      [0, 2 * MEBIBYTE],
      [1, 2 * MEBIBYTE],
      [8191, 5 * MEBIBYTE],
      [content.length - 10, MEBIBYTE],
      [content.length, MEBIBYTE],
      [content.length + 10, MEBIBYTE],
      ...Array.from({ length: 20 }, () => [random.int(content.length), 1 + random.int(3 * MEBIBYTE)])
    ] as [number, number][]
    for (const [position, length] of ranges) {
      expect((await read(reader, position, length)).equals(expected(position, length))).toBe(true)
    }
  })

  test.each([
    [0, MEBIBYTE],
    [4096, 3 * MEBIBYTE],
    [6 * MEBIBYTE - 4096, MEBIBYTE]
  ])('need no stage to read whole blocks into aligned memory (position %i, %i bytes)', async (position, length) => {
    const target = allocateAlignedPages(length)!
    const bytesRead = await readerOf({ stages: noStages, isAligned: () => true }).read(target, position)
    expect(expected(position, length).equals(target.subarray(0, bytesRead))).toBe(true)
  })

  test.each([
    ['position', { position: 1, start: 0, length: MEBIBYTE }],
    ['address', { position: 0, start: 1, length: MEBIBYTE }],
    ['length', { position: 0, start: 0, length: MEBIBYTE - 1 }]
  ])('use a stage for aligned memory if the %s is not a multiple of the block size', async (_, range) => {
    const { position, start, length } = range
    const target = allocateAlignedPages(2 * MEBIBYTE)!.subarray(start, start + length)
    const bytesRead = await readerOf({ isAligned: () => true }).read(target, position)
    expect(expected(position, length).equals(target.subarray(0, bytesRead))).toBe(true)
  })

  test('close the extra descriptor when the reader is idle, and open it again for the next read', async () => {
    const reader = readerOf()
    await read(reader, 0, MEBIBYTE)
    await untilDescriptorsClosed(directory)
    expect((await read(reader, 5, MEBIBYTE)).equals(expected(5, MEBIBYTE))).toBe(true)
  })

  test('read nothing after the reader is closed, because its descriptor may belong to another file', async () => {
    const reader = readerOf()
    await read(reader, 0, MEBIBYTE)
    reader.close()
    expect(await read(reader, 0, MEBIBYTE)).toHaveLength(0)
  })

  test('still read the open file after it was renamed and another file was created at its path', async () => {
    await rename(join(directory, 'file'), join(directory, 'moved'))
    await writeFile(join(directory, 'file'), Buffer.alloc(MEBIBYTE))
    expect((await read(readerOf(), 5, MEBIBYTE)).equals(expected(5, MEBIBYTE))).toBe(true)
  })

  test.each([
    ['the end of the range is cached', { isCached: (position: number) => position >= MEBIBYTE - 4096 }],
    ['the page cache cannot be examined', { isCached: () => undefined }],
    ['aligned memory is unavailable', { stages: noStages }],
    [
      'the disk rejects the alignment',
      { stages: new Stages(HUGE_PAGE_BYTES, () => new Uint8Array(HUGE_PAGE_BYTES + 1).subarray(1)) }
    ]
  ])('read nothing if %s', async (_, system) => {
    expect(await read(readerOf(system), 0, MEBIBYTE)).toHaveLength(0)
  })

  test('are limited to a few at a time', async () => {
    const reader = readerOf()
    for (let round = 0; round < 2; round++) {
      const parts = await Promise.all(
        Array.from({ length: 10 * READS_MAX }, (_, index) => read(reader, index, MEBIBYTE))
      )
      expect(parts.filter((part, index) => part.equals(content.subarray(index, index + MEBIBYTE)))).toHaveLength(
        isDirect ? READS_MAX : 0
      )
    }
  })
})
