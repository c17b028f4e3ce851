import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from '@jest/globals'
import { openGuard } from '../../src/safety/io/guard.ts'

const base = realpathSync(mkdtempSync(join(tmpdir(), 'gregor-guard-')))
const at = (path: string): string => join(base, path)
for (const directory of ['root/in', 'root/logs', 'root-2', 'outside']) mkdirSync(at(directory), { recursive: true })
const links = {
  'root/out': 'outside',
  'root/dangling': 'outside/new',
  'root/to-logs': 'root/logs',
  'root/to-in': 'root/in',
  alias: 'root'
}
for (const [link, target] of Object.entries(links)) symlinkSync(at(target), at(link))
afterAll(() => rmSync(base, { recursive: true }))

const guardOf = (fileRoots: readonly string[]) =>
  openGuard({
    allowedHosts: [],
    isLoopbackOnly: false,
    clusterAddresses: [],
    fileRoots,
    closedDirectories: [at('alias/logs')]
  })
const guard = guardOf([at('alias')])

describe("the guard's paths", () => {
  test('returns the real path of a file even if the file does not exist', async () => {
    expect(await guard.path(at('root/to-in/new/file.csv'))).toBe(at('root/in/new/file.csv'))
    expect(await guard.path('test.txt')).toBe(at('root/test.txt'))
  })

  test.each(['../outside/file', '../root-2', 'out/file', 'dangling', 'dangling/below'])(
    'rejects %s as outside the roots',
    async (path) => {
      await expect(guard.path(path)).rejects.toThrow('is outside connect.file.roots')
    }
  )

  test.each(['logs', 'logs/new/file', 'to-logs/file'])('rejects %s because it is inside a log dir', async (path) => {
    await expect(guard.path(path)).rejects.toThrow('is inside a log dir')
  })

  test('rejects every path by default', async () => {
    await expect(guardOf([]).path(at('root/file'))).rejects.toThrow('connect.file.roots is empty')
  })
})
