import { execFileSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { brokerNode, hasFfiAndFileSystem } from '../../support/brokers/broker-node.ts'

const POOL_THREADS = 9
const script = fileURLToPath(new URL('../../support/disk/bulk-writes.mjs', import.meta.url))
const onLinux = process.platform === 'linux' ? test : test.skip

let directory = ''
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-policy-'))
})
afterAll(() => rm(directory, { recursive: true, force: true }))

function countBatchThreads(policy: '--other' | '--batch'): unknown {
  const command = [policy, '0', brokerNode, '--no-warnings', script, join(directory, 'file')]
  const env = { ...process.env, UV_THREADPOOL_SIZE: String(POOL_THREADS) }
  return JSON.parse(execFileSync('chrt', command, { encoding: 'utf8', env }))
}

onLinux('the thread pool uses the batch policy only during bulk writes, and only if Node has FFI', async () => {
  const busy = (await hasFfiAndFileSystem(directory, ['ext4', 'xfs'])) ? POOL_THREADS : 0
  expect(countBatchThreads('--other')).toEqual({ embedded: 0, busy, idle: 0 })
})

onLinux('bulk writes do not reset a policy that the operator has chosen', () => {
  expect(countBatchThreads('--batch')).toEqual({ embedded: 'all', busy: 'all', idle: 'all' })
})
