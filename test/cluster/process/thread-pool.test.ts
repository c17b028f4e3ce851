import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { THREADS_PER_DIR } from '../../../packages/apps/server/src/tuning/io/thread-pool.ts'
import { loneNode, writeProperties } from '../../support/brokers/lone-node.ts'
import { repository } from '../../support/sources.ts'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-threads-'))
})
afterEach(() => rm(directory, { recursive: true, force: true }))

/** Returns the thread count of a running broker that has `dirs` log directories. */
async function threadsWith(dirs: number): Promise<number> {
  const logDirs = Array.from({ length: dirs }, (_, index) => join(directory, `${dirs}-${index}`)).join(',')
  const properties = await writeProperties(directory, { ...(await loneNode(directory)), 'log.dirs': logDirs })
  const command = join(repository, 'packages/apps/server/bin/gregor.cjs')
  const broker = spawn(process.execPath, [command, 'server', properties], { stdio: ['ignore', 'pipe', 'inherit'] })
  const ended = once(broker, 'exit')
  try {
    for await (const line of createInterface({ input: broker.stdout })) {
      if (line.includes('serving clients')) return (await readdir(`/proc/${broker.pid}/task`)).length
    }
    throw new Error('the broker ended before it served')
  } finally {
    broker.kill()
    await ended
  }
}

test('the I/O thread pool grows with each log directory, so that a hung disk cannot block the other disks', async () => {
  expect((await threadsWith(3)) - (await threadsWith(1))).toBe(2 * THREADS_PER_DIR)
}, 60_000)
