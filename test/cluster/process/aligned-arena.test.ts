import { execFileSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { brokerNode, hasFfi, hasFfiAndFileSystem } from '../../support/brokers/broker-node.ts'

const script = fileURLToPath(new URL('../../support/disk/aligned-arena.mjs', import.meta.url))
const onLinux = process.platform === 'linux' ? test : test.skip

let directory = ''
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-arena-'))
})
afterAll(() => rm(directory, { recursive: true, force: true }))

const run = (...command: string[]): unknown =>
  JSON.parse(execFileSync(brokerNode, ['--expose-gc', script, ...command], { encoding: 'utf8' }))

onLinux('a direct write copies only the 7 of its 488 blocks that span two batches, if Node has FFI', async () => {
  const uncopiedBlocks = (await hasFfiAndFileSystem(directory, ['ext4', 'xfs'])) ? 481 : 0
  expect(run('write', join(directory, 'file'))).toEqual({ uncopiedBlocks, isIntact: true })
})

onLinux('direct reads need no copy until their own arena is full, if Node has FFI', async () => {
  // 8 MiB hold 7 buffers of 1,032 KiB.
  const uncopiedPieces = (await hasFfiAndFileSystem(directory, ['ext4', 'xfs'])) ? 7 : 0
  expect(run('read', join(directory, 'backlog'))).toEqual({ slabs: hasFfi() ? 252 : 0, uncopiedPieces, isIntact: true })
})

onLinux('the arena reuses the memory of collected buffers, and leaves referenced buffers intact', () => {
  // 64 MiB hold 252 buffers of 260 KiB, and the script keeps every other one.
  const count = hasFfi() ? 126 : 0
  expect(run('reuse')).toEqual({
    kept: count,
    intact: count,
    reused: count,
    usedBytes: 2 * count * 260 * 1024,
    isCountedByV8: true
  })
})
