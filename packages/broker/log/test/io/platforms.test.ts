import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { diskSpace } from '../../src/io/disk-space.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-platforms-'))
afterAll(() => rmSync(directory, { recursive: true, force: true }))

/** Docker Desktop reports these values for a shared directory. */
const counts = { bsize: 1 << 20, blocks: 1000, bfree: 60, bavail: 10 }

test('disk space is computed from the fragment size (frsize), not the transfer block size (bsize)', async () => {
  expect(await diskSpace(directory, async () => ({ ...counts, frsize: 512 }))).toEqual({
    freeBytes: 5120,
    usedBytes: 481_280,
    totalBytes: 512_000
  })
})

const onLinux = process.platform === 'linux' ? test : test.skip
onLinux('queries the system for the fragment size if Node does not report it', async () => {
  expect((await diskSpace(directory, async () => counts)).freeBytes).toBe(10 * statfsSync(directory).bsize)
})

test.each([
  ['linux', 0],
  ['darwin', 2],
  ['win32', 2]
])('on %s, two writes to a durable file cause %i explicit syncs', (platform, syncs) => {
  const program = `
    Object.defineProperty(process, 'platform', { value: '${platform}' })
    let syncs = 0
    fs.fdatasync = (_, done) => { syncs++; done(null) }
    import(${JSON.stringify(new URL('../../dist/io/node-file-system.js', import.meta.url).href)}).then(async ({ nodeFileSystem }) => {
      const file = await nodeFileSystem.open(process.argv[1], 'durable')
      for (const position of [0, 1]) await file.write([Buffer.of(1)], position)
      process.stdout.write(String(syncs))
    })`
  expect(execFileSync(process.execPath, ['-e', program, join(directory, platform)], { encoding: 'utf8' })).toBe(
    String(syncs)
  )
})
