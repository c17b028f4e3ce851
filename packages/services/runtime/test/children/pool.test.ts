import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { createServer } from 'node:tls'
import { afterEach, describe, expect, test } from '@jest/globals'
import { CertificateAuthority } from '../../../../../test/support/brokers/certificates.ts'
import { hasExited, killToZombie, onLinux, startWithoutReaper } from '../../../../../test/support/clients/zombies.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { until } from '../../../../../test/support/until.ts'
import { sendTask } from '../../src/children/io/tasks.ts'
import { ChildPool, type PoolOptions, type PoolUse } from '../../src/children/pool.ts'

const entry = new URL('unruly-worker.mjs', import.meta.url)
const limits = { memoryBytes: 24 << 20, onlyComputes: true, processesMax: 1, waitMs: 100, timeoutMs: 200 }
const original = { ...process.env }
let time: ManualTime
let pool: ChildPool

function start(options: Partial<PoolOptions> = { idleMs: 300 }): void {
  time = new ManualTime()
  pool = new ChildPool(time, { entry, keepsPriority: true, ...limits, ...options })
}

const ask = <Result = number>(name: string, input?: unknown, use: PoolUse = {}): Promise<Result> =>
  pool.run(use, (child) => sendTask<Result>(child, [name, input]))
const reasonOf = (result: Promise<unknown>): Promise<unknown> =>
  result.then(
    () => 'succeeded',
    ({ reason }: { reason: unknown }) => reason
  )

afterEach(async () => {
  process.env = { ...original }
  await pool?.close()
})

describe('limits', () => {
  test('if a task throws or runs out of memory, that task fails and other tasks are not affected', async () => {
    start()
    const [grown, thrown, next] = [ask('grow'), ask('throw'), ask('id')]
    await expect(grown).rejects.toMatchObject({ reason: 'memory', message: expect.stringContaining('24.0 MiB') })
    await expect(thrown).rejects.toMatchObject({ message: 'a bug', stack: expect.stringContaining('unruly-worker') })
    expect(await next).toBe(await ask('id'))
  })

  test('buffers count toward the memory limit by default', async () => {
    start({ memoryBytes: 128 << 20, onlyComputes: false })
    expect(await reasonOf(ask('fill'))).toBe('memory')
  })

  test('refuses work that has waited too long, and kills a process that has run too long', async () => {
    start()
    const [first, second] = [reasonOf(ask('block')), reasonOf(ask('id'))]
    await nextTurn()
    time.advance(100)
    expect([await second, pool.busyCount]).toEqual(['busy', 1])
    time.advance(100)
    expect([await first, pool.busyCount]).toEqual(['time', 0])
    expect(await reasonOf(ask('id'))).toBe('succeeded')
  })

  test('a signal ends running and waiting work, and no slot is lost or gained', async () => {
    start()
    const [running, waiting] = [new AbortController(), new AbortController()]
    const [first, second] = [running, waiting].map(({ signal }) => reasonOf(ask('hang', null, { signal })))
    const others = [ask('id'), ask('id')]
    waiting.abort()
    expect(await second).toBe('stopped')
    running.abort()
    expect(await first).toBe('stopped')
    expect(new Set(await Promise.all(others)).size).toBe(1)
  })

  test('fails running, waiting and later work when it is closed', async () => {
    start()
    const [first, ...others] = [ask('id'), reasonOf(ask('hang')), reasonOf(ask('id'))]
    await first
    await nextTurn()
    await pool.close()
    expect(await Promise.all([...others, reasonOf(ask('id'))])).toEqual(['stopped', 'stopped', 'stopped'])
    expect(time.timerCount).toBe(0)
  })

  test.each([
    ['SIGTERM', 'stopped'],
    ['SIGKILL', 'crashed']
  ])('a process that receives %s has %s', async (signal, reason) => {
    start()
    expect(await reasonOf(ask('signal', signal))).toBe(reason)
  })

  test('reports why a process cannot start', async () => {
    start({ entry: new URL('missing.mjs', import.meta.url) })
    await expect(ask('id')).rejects.toMatchObject({ reason: 'failed', message: expect.stringContaining('missing.mjs') })
  })
})

describe('reuse', () => {
  test('an idle process exits', async () => {
    start()
    const first = await ask('id')
    time.advance(299)
    expect(await ask('id')).toBe(first)
    time.advance(300)
    expect(await ask('id')).not.toBe(first)
  })

  test('without an idle time, each process is used once', async () => {
    start({})
    expect(await ask('id')).not.toBe(await ask('id'))
  })

  onLinux('a process serves one owner, and the longest idle one makes room for a new owner', async () => {
    start({ processesMax: 2, idleMs: 300 })
    const idOf = (owner: string) => ask('id', null, { owner })
    const [a, b] = [await idOf('a'), await idOf('b')]
    expect(await idOf('a')).toBe(a)
    expect([a, b]).not.toContain(await idOf('c'))
    await until('the process of b exits', () => hasExited(b))
    expect(await idOf('a')).toBe(a)
  })
})

describe('a child', () => {
  test('receives and returns structured values', async () => {
    start()
    const value = { big: 2n ** 63n, bytes: Buffer.of(0, 255), map: new Map([['a', undefined]]) }
    const echo = await ask<typeof value>('echo', value)
    expect([echo.big, [...echo.bytes], [...echo.map]]).toEqual([value.big, [0, 255], [['a', undefined]]])
  })

  test("gets its program's variables, but not the broker's secrets", async () => {
    process.env['AWS_SECRET_ACCESS_KEY'] = 'hidden'
    start({ environment: { OWN: '1' } })
    const environment = await ask<object>('environment')
    expect(environment).toMatchObject({ OWN: '1' })
    expect(JSON.stringify(environment)).not.toContain('hidden')
  })

  test('trusts the certificates that its broker trusts', async () => {
    const authority = new CertificateAuthority()
    const pem = readFileSync(authority.issue('/CN=store').file)
    const server = createServer({ key: pem, cert: pem }, (socket) => socket.on('error', () => {}))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const connectWith = (environment: Record<string, string>) => {
      process.env = environment
      return ask('connect', (server.address() as AddressInfo).port)
    }
    start({})
    try {
      await expect(connectWith({})).rejects.toThrow('certificate')
      await connectWith({ NODE_EXTRA_CA_CERTS: authority.file })
      await connectWith({ SSL_CERT_FILE: authority.file, NODE_OPTIONS: '--use-openssl-ca' })
    } finally {
      process.env = { ...original }
      server.close()
      authority.remove()
    }
  })

  onLinux('exits during an endless task when the broker has been killed, even if the broker is a zombie', async () => {
    const compiled = new URL('../../dist/children/index.js', import.meta.url)
    const program = `import('${compiled.href}').then(async ({ startChild, sendTask }) => {
      const child = startChild({ ...${JSON.stringify(limits)}, entry: new URL('${entry.href}') })
      const id = await sendTask(child, ['id'])
      sendTask(child, ['block'])
      setTimeout(() => console.log(process.pid, id), 100)
    })`
    const broker = await startWithoutReaper(['-e', program])
    const [brokerPid, workerPid] = broker.firstLine.split(' ').map(Number)
    try {
      expect(await hasExited(workerPid!)).toBe(false)
      await killToZombie(brokerPid!)
      await until('the worker exits', () => hasExited(workerPid!))
    } finally {
      await broker.stop()
    }
  })
})
