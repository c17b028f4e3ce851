import { mkdtemp, open, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { DirectReader } from '../../src/io/direct-reader.ts'
import { fileSystemType } from '../../src/io/file-system-type.ts'
import { HUGE_PAGE_BYTES } from '../../src/io/huge-pages.ts'
import { Stages } from '../../src/io/stages.ts'
import { directDescriptors } from '../support/direct-io.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const MEBIBYTE = 1024 * 1024
const isLinux = process.platform === 'linux'
const content = Buffer.alloc(6 * MEBIBYTE + 1234, seededRandom(1).bytes(65_537))

// /dev/shm is a tmpfs, so the reader must leave everything there to the buffered read.
describe.each([tmpdir(), ...(isLinux ? ['/dev/shm'] : [])])('direct reads in %s', (parent) => {
  let directory = ''
  let isDirect = false
  let file: Awaited<ReturnType<typeof open>>
  beforeEach(async () => {
    directory = await mkdtemp(join(parent, 'gregor-direct-'))
    isDirect = isLinux && (await fileSystemType(directory)) !== undefined
    // The file is not synced, so a direct read must also see data that is only in the page cache.
    await writeFile(join(directory, 'file'), content)
    file = await open(join(directory, 'file'), 'r+')
  })
  afterEach(async () => {
    await file.close()
    await rm(directory, { recursive: true, force: true })
  })

  const readerOf = (system: Partial<ConstructorParameters<typeof DirectReader>[1]> = {}): DirectReader =>
    new DirectReader(file.fd, { stages: new Stages(HUGE_PAGE_BYTES), isCached: () => false, ...system })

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
    expect(await directDescriptors(directory)).toBe(0)
  })

  test('still read the open file after it was renamed and another file was created at its path', async () => {
    await rename(join(directory, 'file'), join(directory, 'moved'))
    await writeFile(join(directory, 'file'), Buffer.alloc(MEBIBYTE))
    expect((await read(readerOf(), 5, MEBIBYTE)).equals(expected(5, MEBIBYTE))).toBe(true)
  })

  test.each([
    ['the end of the range is cached', { isCached: (_: number, position: number) => position >= MEBIBYTE - 4096 }],
    ['the page cache cannot be examined', { isCached: () => undefined }],
    ['aligned memory is unavailable', { stages: new Stages(HUGE_PAGE_BYTES, () => undefined) }],
    [
      'the disk rejects the alignment',
      { stages: new Stages(HUGE_PAGE_BYTES, () => new Uint8Array(HUGE_PAGE_BYTES + 1).subarray(1)) }
    ]
  ])('read nothing if %s', async (_, system) => {
    expect(await read(readerOf(system), 0, MEBIBYTE)).toHaveLength(0)
    expect(await directDescriptors(directory)).toBe(0)
  })

  test('are limited to four at a time', async () => {
    const reader = readerOf()
    for (let round = 0; round < 2; round++) {
      const parts = await Promise.all(Array.from({ length: 40 }, (_, index) => read(reader, index, MEBIBYTE)))
      expect(parts.filter((part, index) => part.equals(content.subarray(index, index + MEBIBYTE)))).toHaveLength(
        isDirect ? 4 : 0
      )
    }
  })
})
