import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeFileSystem, type SurveyedDirectory, surveyBy } from '@gregor/log'
import { afterEach, expect, test } from '@jest/globals'
import { SurveyThreads } from '../../../src/io/threads/survey-threads.ts'

const threads = new SurveyThreads(new URL('../../../dist/io/threads/survey-worker.js', import.meta.url))
let dir: string
afterEach(async () => {
  await threads.close()
  await rm(dir, { recursive: true })
})

test('a survey thread returns the same file details as reading the file system directly, and omits unreadable directories', async () => {
  dir = await mkdtemp(join(tmpdir(), 'gregor-survey-'))
  const directories = Array.from({ length: 60 }, (_, index) => join(dir, `t-${index}`))
  for (const [index, directory] of directories.entries()) {
    await mkdir(directory)
    await writeFile(join(directory, 'b'), `content ${index}`)
    await writeFile(join(directory, 'a'), Buffer.alloc(index * 100, index))
  }
  await mkdir(join(dir, 'nested-0', 'folder'), { recursive: true })
  const asked = [join(dir, 'gone-0'), ...directories, join(dir, 'nested-0'), directories[1]!]
  const found = await threads.read(asked)
  const plain = (all: readonly (SurveyedDirectory | undefined)[]) =>
    all.map((files) => files && Array.from(files, ([name, file]) => [name, { ...file, head: Buffer.from(file.head) }]))
  expect(plain(found)).toEqual(plain(await surveyBy(nodeFileSystem).read(asked)))
  expect([found[0], found.at(-2), found.at(-1)?.size]).toEqual([undefined, undefined, 2])
})

test('only the newest files are read if a directory has many files', async () => {
  dir = await mkdtemp(join(tmpdir(), 'gregor-survey-'))
  await mkdir(join(dir, 't-0'))
  const names = Array.from({ length: 500 }, (_, index) => `${100 + index}.log`)
  for (const name of names) await writeFile(join(dir, 't-0', name), 'content')
  const [found] = await threads.read([join(dir, 't-0')])
  expect(names.map((name) => found!.get(name)!.size)).toEqual(names.map(() => 7))
  const headLengths = names.map((name) => found!.get(name)!.head.length)
  const firstRead = headLengths.indexOf(7)
  expect(firstRead).toBeGreaterThan(0)
  expect(headLengths).toEqual(names.map((_, index) => (index < firstRead ? 0 : 7)))
})
