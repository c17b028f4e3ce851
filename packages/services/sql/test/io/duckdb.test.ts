import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { ENGINE_VERSION } from '../../src/io/engine-module.ts'

let directory: string
let db: DuckDatabase
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-duckdb-'))
  await writeFile(join(directory, 'notes.txt'), 'private')
  db = await DuckDatabase.open({ spillDirectory: join(directory, 'spill') })
})
afterAll(async () => {
  db.close()
  await rm(directory, { recursive: true })
})

test.each([
  "FROM read_text('DIRECTORY/notes.txt')",
  "FROM glob('DIRECTORY/*')",
  "COPY (SELECT 1) TO 'DIRECTORY/out.csv'",
  "ATTACH 'DIRECTORY/other.db'",
  'SET enable_external_access = true'
])('the database itself refuses %s', async (statement) => {
  await expect(db.run(statement.replace('DIRECTORY', directory))).rejects.toThrow(/disabled by configuration|locked/)
  expect(await readdir(directory)).toEqual(['notes.txt'])
})

test('the required version of DuckDB is the one in package.json', async () => {
  const { dependencies } = JSON.parse(await readFile(new URL('../../package.json', import.meta.url), 'utf8')) as {
    dependencies: object
  }
  expect(dependencies).toMatchObject({ '@duckdb/node-api': ENGINE_VERSION, '@duckdb/node-bindings': ENGINE_VERSION })
})
