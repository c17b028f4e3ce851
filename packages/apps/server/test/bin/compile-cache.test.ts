import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, expect, test } from '@jest/globals'

const bin = fileURLToPath(new URL('../../bin/gregor.cjs', import.meta.url))
let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-compiled-'))
})
afterEach(() => rm(directory, { recursive: true, force: true }))

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  server.close()
  return port
}

async function runBroker(): Promise<void> {
  const [clients, quorum] = [await freePort(), await freePort()]
  const file = join(directory, 'server.properties')
  const settings = [
    'process.roles=broker,controller',
    'node.id=1',
    `controller.quorum.voters=1@127.0.0.1:${quorum}`,
    `listeners=PLAINTEXT://127.0.0.1:${clients},CONTROLLER://127.0.0.1:${quorum}`,
    'controller.listener.names=CONTROLLER',
    `log.dirs=${join(directory, 'log')}`,
    'admin.port=-1'
  ]
  await writeFile(file, settings.join('\n'))
  await rm(join(directory, 'log'), { recursive: true, force: true })
  const broker = spawn(process.execPath, [bin, 'server', file], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, XDG_CACHE_HOME: join(directory, 'cache') }
  })
  const ended = once(broker, 'exit')
  let output = ''
  broker.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text
    if (!broker.killed && output.includes('serving clients')) broker.kill()
  })
  const [code] = (await ended) as [number | null]
  expect({ code, output }).toMatchObject({ code: 0, output: expect.stringContaining('serving clients') })
}

const compiled = (): string => join(directory, 'cache/gregor/compiled')

/** Returns the cached files, each with a value that changes if the file is rewritten. */
async function keptFiles(): Promise<ReadonlyMap<string, number>> {
  const names = await readdir(compiled(), { recursive: true })
  const files = names.filter((name) => name.includes('/'))
  return new Map(
    await Promise.all(files.map(async (name) => [name, (await stat(join(compiled(), name))).ino] as const))
  )
}

test('a broker caches its compiled code and reuses it on the next start', async () => {
  await runBroker()
  const kept = await keptFiles()
  expect(kept.size).toBeGreaterThan(5)
  await runBroker()
  // If V8 had rejected the cache because of different flags, the code would have been recompiled and the cache
  // rewritten.
  expect(await keptFiles()).toEqual(kept)
}, 30_000)

test('the code is recompiled if the cache file is damaged', async () => {
  await runBroker()
  const kept = await keptFiles()
  await Promise.all(Array.from(kept.keys(), damage))
  await runBroker()
  const fresh = await keptFiles()
  expect([...fresh.keys()].toSorted()).toEqual([...kept.keys()].toSorted())
  for (const [name, file] of kept) expect(fresh.get(name)).not.toBe(file)
}, 30_000)

async function damage(name: string): Promise<void> {
  const path = join(compiled(), name)
  const bytes = await readFile(path)
  bytes[bytes.length >> 1]! ^= 0xff
  await writeFile(path, bytes)
}

test('the bundle contains no import(), which Node rejects in cached code', async () => {
  const dist = fileURLToPath(new URL('../../../../../dist', import.meta.url))
  const names = (await readdir(dist)).filter((name) => name.endsWith('.cjs'))
  expect(names.length).toBeGreaterThan(5)
  for (const name of names) {
    const lines = (await readFile(join(dist, name), 'utf8')).split('\n')
    const imports = lines.filter((line) => /^[^*/'"`]*\bimport\(/.test(line))
    expect({ name, imports }).toEqual({ name, imports: [] })
  }
})
