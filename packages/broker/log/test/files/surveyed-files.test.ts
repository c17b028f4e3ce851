import { expect, test } from '@jest/globals'
import type { FileHandle, FileSystem } from '@gregor/base'
import { SurveyedFiles } from '../../src/files/surveyed-files.ts'
import { type DirectorySurvey, memoryFileSystem, surveyBy } from '../../src/index.ts'

const logs = 1

/**
 * Runs `work` on a prefetched directory that holds a small file and a large file. The `asked` list contains the
 * operations that reach the disk.
 */
async function during(
  work: (files: FileSystem, disk: FileSystem, asked: readonly string[]) => Promise<void>
): Promise<void> {
  const disk = memoryFileSystem()
  await disk.makeDirectory('/data/t-0')
  await disk.replaceFile('/data/t-0/large', 'x'.repeat(5000))
  await disk.replaceFile('/data/t-0/small', 'content')
  const { fileSystem, during: surveyed } = surveyedBy(disk, surveyBy(disk))
  await surveyed('/data/t-0', async () => {
    const asked: string[] = []
    disk.intercept(async ({ kind, path }) => void asked.push(`${kind} ${path}`))
    await work(fileSystem, disk, asked)
  })
}

function surveyedBy(disk: FileSystem, survey: DirectorySurvey) {
  const files = new SurveyedFiles(disk, survey)
  return {
    fileSystem: files.fileSystem,
    during: (directory: string, work: () => Promise<void>) => files.during(directory, { logs }, work)
  }
}

async function read(file: FileHandle, position: number): Promise<string> {
  const target = Buffer.alloc(4)
  return target.toString('utf8', 0, await file.read(target, position))
}

test('prefetched data is served without disk access', () =>
  during(async (files, _, asked) => {
    expect(await files.list('/data/t-0')).toEqual(['large', 'small'])
    expect(await files.stat('/data/t-0/large')).toMatchObject({ size: 5000, folder: false })
    expect(await files.stat('/data/t-0/none')).toBeUndefined()
    expect((await files.readFile('/data/t-0/small')).toString()).toBe('content')
    const small = await files.open('/data/t-0/small', 'write')
    expect([await read(small, 0), await read(small, 5), await read(small, 9)]).toEqual(['cont', 'nt', ''])
    expect(await small.size()).toBe(7)
    const large = await files.open('/data/t-0/large', 'read')
    expect(await read(large, 4092)).toBe('xxxx')
    await Promise.all([small.close(), large.close()])
    expect(asked).toEqual([])
  }))

test('reads of data that was not prefetched go to the disk, and disk errors are reported', () =>
  during(async (files, _, asked) => {
    const file = await files.open('/data/t-0/large', 'read')
    expect([await read(file, 4093), await read(file, 4998)]).toEqual(['xxxx', 'xx'])
    await file.close()
    expect(asked.slice(0, 3)).toEqual(['open /data/t-0/large', 'read /data/t-0/large', 'read /data/t-0/large'])
    expect(await files.readFile('/data/t-0/large')).toHaveLength(5000)
    await expect(files.readFile('/data/t-0/none')).rejects.toMatchObject({ code: 'ENOENT' })
    await expect(files.open('/data/t-0/none', 'write')).rejects.toMatchObject({ code: 'ENOENT' })
    await expect(files.list('/data/gone-0')).rejects.toMatchObject({ code: 'ENOENT' })
  }))

test('a sync reaches the disk even if nothing was written', () =>
  during(async (files, _, asked) => {
    const file = await files.open('/data/t-0/small', 'write')
    await file.sync()
    expect(asked).toContain('sync /data/t-0/small')
  }))

test.each<[string, (files: FileSystem) => Promise<unknown>]>([
  ['a write', async (files) => (await files.open('/data/t-0/small', 'write')).write([Buffer.from('CON')], 0)],
  ['a truncation', async (files) => (await files.open('/data/t-0/small', 'write')).truncate(3)],
  ['a new file', (files) => files.open('/data/t-0/new', 'create')],
  ['a replaced file', (files) => files.replaceFile('/data/t-0/small', 'new')],
  ['a removed file', (files) => files.remove('/data/t-0/small')],
  ['a renamed file', (files) => files.rename('/data/t-0/small', '/data/t-0/other')],
  ['a renamed directory', (files) => files.rename('/data/t-0', '/data/u-0')],
  ['a removed directory', (files) => files.removeDirectory('/data/t-0')]
])('after %s, reads return what is on disk, even through files that were already open', (_, change) =>
  during(async (files, disk) => {
    const before = await files.open('/data/t-0/small', 'read')
    await change(files)
    const look = async (from: FileSystem) => [
      await from.list('/data/t-0').catch(String),
      await from.stat('/data/t-0/small'),
      await from.readFile('/data/t-0/small').then(String, String)
    ]
    expect(await look(files)).toEqual(await look(disk))
    const now = async (file: Promise<FileHandle>) => file.then((opened) => read(opened, 0)).catch(() => 'gone')
    expect(await now(Promise.resolve(before))).toBe(await now(disk.open('/data/t-0/small', 'read')))
  })
)

test('directories that are requested together are prefetched together, and the prefetched data is dropped after use', async () => {
  const disk = memoryFileSystem()
  const names = Array.from({ length: 20 }, (_, index) => `/data/t-${index}`)
  for (const name of names) await disk.makeDirectory(name)
  const batches: number[] = []
  const survey = surveyBy(disk)
  const { fileSystem, during: surveyed } = surveyedBy(disk, {
    ...survey,
    read: (directories) => {
      batches.push(directories.length)
      return survey.read(directories)
    }
  })
  await Promise.all(names.map((name) => surveyed(name, async () => expect(await fileSystem.list(name)).toEqual([]))))
  expect(batches).toEqual([1, 19])
  await disk.replaceFile('/data/t-0/later', '')
  expect(await fileSystem.list('/data/t-0')).toEqual(['later'])
})

test('a directory is read in the normal way if prefetching it fails or if there are only a few logs', async () => {
  const disk = memoryFileSystem()
  await disk.makeDirectory('/data/t-0')
  await disk.replaceFile('/data/t-0/small', 'content')
  for (const survey of [
    { read: () => Promise.reject(new Error('the thread ended')), logsMin: 0 },
    { read: () => Promise.resolve([new Map()]), logsMin: 2 }
  ]) {
    const { fileSystem, during: surveyed } = surveyedBy(disk, survey)
    await surveyed('/data/t-0', async () => expect(await fileSystem.list('/data/t-0')).toEqual(['small']))
  }
})
