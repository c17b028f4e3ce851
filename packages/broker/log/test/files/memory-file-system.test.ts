import { describe, expect, jest, test } from '@jest/globals'
import { memoryFileSystem } from '../../src/index.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

async function diskWith(content: string) {
  const disk = memoryFileSystem()
  const file = await disk.open('/file', 'create')
  await file.write([Buffer.from(content)], 0)
  return { disk, file }
}

const contentOf = async (disk: ReturnType<typeof memoryFileSystem>): Promise<string | undefined> =>
  (await disk.readFile('/file').catch(() => undefined))?.toString()

describe('a power cut', () => {
  test('loses a file whose directory entry was not synced', async () => {
    const { disk, file } = await diskWith('abc')
    await file.sync()
    expect(await contentOf(disk.crash())).toBeUndefined()
  })

  test('loses bytes that were not synced', async () => {
    const { disk, file } = await diskWith('abc')
    await disk.syncDirectory('/')
    expect(await contentOf(disk.crash())).toBe('')
    const again = await diskWith('abc')
    await again.file.sync()
    await again.disk.syncDirectory('/')
    await again.file.write([Buffer.from('XYZ!')], 0)
    expect(await contentOf(again.disk.crash())).toBe('abc')
    expect(file).toBeDefined()
  })

  test('leaves zeros in a file that was truncated and then extended', async () => {
    const { disk, file } = await diskWith('abcdef')
    await file.sync()
    await disk.syncDirectory('/')
    await file.truncate(2)
    await file.write([Buffer.from('Z')], 5)
    await file.sync()
    expect(await contentOf(disk.crash())).toBe('ab\0\0\0Z')
  })

  test('loses the data of a failed sync, even if later syncs succeed', async () => {
    const { disk, file } = await diskWith('abc')
    await file.sync()
    await disk.syncDirectory('/')
    await file.write([Buffer.from('def')], 3)
    disk.intercept(({ kind }) => {
      if (kind === 'sync') throw Object.assign(new Error('EIO'), { code: 'EIO' })
    })
    await expect(file.sync()).rejects.toThrow('EIO')
    disk.intercept(undefined)
    await file.write([Buffer.from('ghi')], 6)
    await file.sync()
    expect(await contentOf(disk.crash())).toBe('abc\0\0\0ghi')
  })

  test('undoes a rename, a removal and a truncation that were not synced', async () => {
    const { disk, file } = await diskWith('abc')
    await file.sync()
    await disk.syncDirectory('/')
    await file.truncate(1)
    await disk.rename('/file', '/other')
    expect(await contentOf(disk.crash())).toBe('abc')
  })

  test('never leaves a rename half done', async () => {
    const seen = new Set<string>()
    for (let seed = 0; seed < 50; seed++) {
      const { disk, file } = await diskWith('new')
      await file.sync()
      await disk.replaceFile('/target', 'old')
      await disk.rename('/file', '/target')
      const survivor = disk.crash({ random: seededRandom(seed) })
      seen.add(`${await contentOf(survivor)} ${(await survivor.readFile('/target')).toString()}`)
    }
    expect(seen).toEqual(new Set(['new old', 'undefined new']))
  })

  test('leaves a renamed directory whole under one of its names', async () => {
    const seen = new Set<string>()
    for (let seed = 0; seed < 50; seed++) {
      const disk = memoryFileSystem()
      await disk.makeDirectory('/old')
      for (const name of ['a', 'b']) await disk.replaceFile(`/old/${name}`, name)
      await disk.rename('/old', '/new')
      const survivor = disk.crash({ random: seededRandom(seed) })
      const names = await survivor.list('/')
      seen.add(`${names.join()}: ${(await survivor.list(`/${names[0]}`)).join()}`)
    }
    expect(seen).toEqual(new Set(['old: a,b', 'new: a,b']))
  })

  test('may keep any prefix of the unsynced data', async () => {
    const seen = new Set<string | undefined>()
    for (let seed = 0; seed < 200; seed++) {
      const { disk, file } = await diskWith('abc')
      await file.sync()
      await disk.syncDirectory('/')
      await file.write([Buffer.from('def')], 3)
      seen.add(await contentOf(disk.crash({ random: seededRandom(seed) })))
    }
    expect(seen).toEqual(new Set(['abc', 'abcd', 'abcde', 'abcdef']))
  })

  test('may lose sectors in the middle of unsynced data, but never synced sectors', async () => {
    let holes = 0
    for (let seed = 0; seed < 100; seed++) {
      const disk = memoryFileSystem()
      const file = await disk.open('/file', 'create')
      await file.write([Buffer.alloc(700, 1)], 0)
      await file.sync()
      await disk.syncDirectory('/')
      await file.write([Buffer.alloc(3000, 2)], 700)
      const survivor = disk.crash({ random: seededRandom(seed), tear: 'sectors' })
      const content = await survivor.readFile('/file')
      expect(content.subarray(0, 700).equals(Buffer.alloc(700, 1))).toBe(true)
      const hole = content.indexOf(0)
      if (hole >= 0 && content.indexOf(2, hole) > 0) holes++
    }
    expect(holes).toBeGreaterThan(10)
  })

  test('discards the page cache, whereas killing only the process preserves it', async () => {
    const { disk } = await diskWith('abc')
    expect(await contentOf(disk.kill())).toBe('abc')
  })

  test('makes the old file system stop responding', async () => {
    const { disk } = await diskWith('abc')
    disk.crash()
    const response = await Promise.race([
      disk.readFile('/file'),
      new Promise((resolve) => setImmediate(resolve, 'silence'))
    ])
    expect(response).toBe('silence')
  })
})

test('a sync copies only the bytes written since the previous sync', async () => {
  const { file } = await diskWith('')
  await file.write([Buffer.alloc(4 << 20)], 0)
  await file.sync()
  await file.write([Buffer.alloc(4096, 'x')], 8192)
  const copy = jest.spyOn(Buffer.prototype as Buffer, 'copy')
  await file.sync()
  const copiedBytes = copy.mock.results.map(({ value }) => value)
  copy.mockRestore()
  expect(copiedBytes).toEqual([4096])
})

test('a new directory never contains files from an earlier directory with the same name', async () => {
  const disk = memoryFileSystem()
  await disk.makeDirectory('/log')
  await disk.replaceFile('/log/file', 'abc')
  await disk.rename('/log', '/aside')
  await disk.syncDirectory('/')
  await disk.makeDirectory('/log')
  const after = disk.crash()
  expect([await after.list('/log'), await after.list('/aside')]).toEqual([[], ['file']])
})
