// Tests GREGOR_NODE, which selects the Node executable for the brokers of `gregor dev`.
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { layOutCluster, startLocalCluster } from '../../../packages/apps/server/src/index.ts'
import { freePorts } from '../../support/brokers/ports.ts'

let folder: string
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'gregor-node-'))
})
afterAll(() => rm(folder, { recursive: true, force: true }))

/** Starts a one-broker cluster, waits until it is ready, stops it, and returns its output. */
async function startWith(node: string): Promise<readonly string[]> {
  const [kafka, rpc, admin] = (await freePorts(3)) as [number, number, number]
  const lines: string[] = []
  const cluster = await startLocalCluster({
    layout: layOutCluster({ host: '127.0.0.1', folder, count: 1, ports: { kafka, rpc, admin } }),
    environment: { GREGOR_NODE: node },
    onLine: (_, line) => void lines.push(line)
  })
  try {
    await cluster.ready(60_000)
    return lines
  } finally {
    await cluster.stop(20_000)
  }
}

test('runs the broker with the given executable', async () => {
  const file = join(folder, 'node')
  await writeFile(file, `#!/bin/sh\necho chosen\nexec '${process.execPath}' "$@"\n`, { mode: 0o755 })
  expect((await startWith(file))[0]).toBe('chosen')
})

test('reports an error if the path is not a Node executable', async () => {
  const file = join(folder, 'missing')
  await expect(startWith(file)).rejects.toThrow(
    `${file} cannot run the brokers: set GREGOR_NODE to the path of a Node.js executable`
  )
})
