import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, jest, test } from '@jest/globals'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { rawClient } from '../../../../test/support/clients/raw-client.ts'
import { run } from '../../../../test/support/run.ts'
import { createCluster } from '../src/index.ts'

const testing = new URL('../../../../dist/testing.cjs', import.meta.url).href

/** Runs a separate program that uses the published package, so that leaked resources can be detected. */
async function program(
  text: string
): Promise<{ code: number | null; stdout: string; stderr: string; folders: string[] }> {
  const whole = `import { createCluster } from '${testing}'\n${text}`
  // Use a private directory, because other tests create temporary directories concurrently.
  const own = await mkdtemp(join(tmpdir(), 'gregor-leaks-'))
  const options = { timeoutMs: 15_000, environment: { TMPDIR: own } }
  const ended = await run(process.execPath, ['--input-type=module', '--eval', whole], options)
  const folders = await readdir(own)
  await rm(own, { recursive: true })
  return { ...ended, folders }
}

const look = `
const left = () => ({ resources: process.getActiveResourcesInfo(), listeners: process.listenerCount('exit') })
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
await pause(10)
`

describe.each(['memory', 'folder'])('a cluster with disk=%s', (disk) => {
  test('leaks no resources after it is stopped', async () => {
    const { stdout, stderr, folders } = await program(`${look}
      const before = left()
      const cluster = await createCluster({ brokers: 3, disk: '${disk}', topics: { orders: {} } })
      await cluster.broker(1).kill()
      await cluster.broker(1).restart()
      await cluster.broker(2).kill()
      cluster.broker(3).pause()
      await cluster.stop()
      await pause(10)
      console.log(JSON.stringify([before, left()]))
    `)
    expect(stderr).toBe('')
    const [before, after] = JSON.parse(stdout)
    expect(after).toEqual(before)
    expect(folders).toEqual([])
  })

  test('a process exits even if it does not stop its cluster', async () => {
    const ended = await program(
      `await createCluster({ brokers: 3, disk: '${disk}' }); throw new Error('the test failed')`
    )
    expect(ended.stderr).toContain('the test failed')
    expect(ended).toMatchObject({ code: 1, folders: [] })
  })
})

test('the directory is removed even if files are being created while the process exits', async () => {
  const ended = await program(`
    import { readdirSync, writeFile } from 'node:fs'
    await createCluster({ disk: 'folder' })
    const [directory] = readdirSync(process.env.TMPDIR)
    for (let index = 0; index < 2000; index++) writeFile([process.env.TMPDIR, directory, index].join('/'), '', () => {})
    process.exit(0)
  `)
  expect(ended).toMatchObject({ code: 0, stderr: '', folders: [] })
})

test('a failed startup leaks no resources', async () => {
  const { stdout, folders } = await program(`${look}
    const before = left()
    const failure = await createCluster({ brokers: 3, disk: 'folder', topics: { 'no/name': {} } }).catch(String)
    await pause(10)
    console.log(JSON.stringify([before, left(), failure]))
  `)
  const [before, after, failure] = JSON.parse(stdout)
  expect(failure).toContain("createTopic('no/name'): INVALID_TOPIC_EXCEPTION")
  expect(after).toEqual(before)
  expect(folders).toEqual([])
})

test('`await using` stops the cluster', async () => {
  const cluster = await createCluster()
  await cluster[Symbol.asyncDispose]()
  expect(() => cluster.broker(1)).toThrow('broker(1): the cluster is stopped')
})

test('brokers keep running under fake timers', async () => {
  const cluster = await createCluster({ brokers: 3 })
  jest.useFakeTimers()
  try {
    const client = await rawClient(cluster.broker(1).port)
    expect((await client.request(MetadataApi, 12, { topics: [] })).brokers.length).toBe(3)
    await cluster.createTopic('orders')
    client.close()
    await cluster.stop()
  } finally {
    jest.useRealTimers()
  }
})
