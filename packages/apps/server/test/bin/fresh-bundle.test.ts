import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'

const { isBundleFresh } = createRequire(import.meta.url)('../../bin/fresh-bundle.cjs') as {
  isBundleFresh: (root: string) => boolean
}

let root: string
function write(path: string, atSeconds: number): void {
  const file = join(root, path)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, '')
  utimesSync(file, atSeconds, atSeconds)
}
const compiled = (name: string, atSeconds: number) => write(`packages/shared/${name}/dist/.tsbuildinfo`, atSeconds)
const installed = (atSeconds: number) => write('node_modules/.package-lock.json', atSeconds)
const merged = (atSeconds: number) => write('dist/cli.cjs', atSeconds)

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'gregor-bundle-'))
  installed(999)
  compiled('log', 1000)
  compiled('server', 1001)
})
afterEach(() => rmSync(root, { recursive: true, force: true }))

describe('the bundle', () => {
  test('is not used if it does not exist', () => {
    expect(isBundleFresh(root)).toBe(false)
  })

  test('is used if it is newer than every compiled package', () => {
    merged(1002)
    expect(isBundleFresh(root)).toBe(true)
  })

  test.each(['log', 'server'])('is not used if %s was compiled at the same time as the bundle or later', (name) => {
    merged(1002)
    compiled(name, 1003)
    expect(isBundleFresh(root)).toBe(false)
    compiled(name, 1002)
    expect(isBundleFresh(root)).toBe(false)
  })

  test('is not used if npm has installed different versions of its dependencies', () => {
    merged(1002)
    installed(1003)
    expect(isBundleFresh(root)).toBe(false)
  })
})
