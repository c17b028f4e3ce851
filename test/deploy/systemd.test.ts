// Checks that systemd accepts the unit in deploy/systemd, and that the unit's commands match the broker.
import { chmod, copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { readNodeConfig } from '../../packages/apps/server/src/config/node-config.ts'
import { SIGNATURES } from '../../packages/broker/log/src/io/libc.ts'
import { brokerNode } from '../support/brokers/broker-node.ts'
import { run, runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { type Systemd, startSystemd, systemdPossible } from '../support/brokers/systemd.ts'
import { toolPresent } from '../support/tools.ts'
import { until } from '../support/until.ts'

const deploy = join(repository, 'deploy/systemd')

let unit: string
let directory: string
beforeAll(async () => {
  unit = await readFile(join(deploy, 'gregor.service'), 'utf8')
  directory = await mkdtemp(join(tmpdir(), 'gregor-systemd-'))
})
afterAll(() => rm(directory, { recursive: true, force: true }))

/** Returns the values of a key in the unit file. */
const values = (key: string): string[] =>
  [...unit.matchAll(new RegExp(`^${key}=(.*)$`, 'gm'))].map((match) => match[1]!)

test('systemd accepts the unit without warnings and gives its sandboxing a good rating', async () => {
  if (!toolPresent('systemd-analyze', 'gregor.service was not verified')) return
  // systemd requires the unit's executable to exist, so substitute another program.
  const file = join(directory, 'gregor.service')
  await writeFile(file, unit.replace(/^ExecStart=\S+/m, `ExecStart=${process.execPath}`))
  const { code, stdout, stderr } = await run('systemd-analyze', ['verify', file])
  expect({ code, said: `${stdout}${stderr}` }).toEqual({ code: 0, said: '' })
  const security = await run('systemd-analyze', ['security', '--offline=true', '--threshold=20', file])
  expect({ code: security.code, end: security.stdout.trimEnd().split('\n').at(-1) }).toMatchObject({ code: 0 })
})

/** Expands the groups among the names, such as `@system-service`, into system calls. */
async function systemCalls(names: readonly string[]): Promise<string[]> {
  const expand = async (name: string): Promise<string[]> => {
    if (!name.startsWith('@')) return [name]
    const { stdout } = await runOk('systemd-analyze', ['syscall-filter', name])
    return systemCalls([...stdout.matchAll(/^ +([@\w-]+)$/gm)].map(([, member]) => member!))
  }
  return (await Promise.all(names.map(expand))).flat()
}

test('the unit allows the system calls that the broker makes through the C library', async () => {
  if (!toolPresent('systemd-analyze', 'the system call filter was not checked')) return
  const allowed = new Set<string>()
  for (const line of values('SystemCallFilter')) {
    for (const call of await systemCalls(line.replace('~', '').split(' '))) {
      if (line.startsWith('~')) allowed.delete(call)
      else allowed.add(call)
    }
  }
  // getpagesize is a system call only on architectures where the broker does not use the C library.
  const known = (await systemCalls(['@known'])).filter((call) => call !== 'getpagesize')
  const needed = known.filter((call) => Object.hasOwn(SIGNATURES, call))
  expect(needed).toEqual(expect.arrayContaining(['mincore', 'sendfile']))
  expect(needed.filter((call) => !allowed.has(call))).toEqual([])
})

test('the stop timeout is long enough for a clean shutdown', () => {
  expect(Number(values('TimeoutStopSec')[0])).toBeGreaterThanOrEqual(30)
  expect(values('KillMode')).toEqual(['mixed'])
})

test("the example server.properties is valid and matches the unit's writable directory and /readyz address", async () => {
  const config = readNodeConfig('server.properties', await readFile(join(deploy, 'server.properties'), 'utf8'))
  expect(config.warnings).toEqual([])
  expect(config.logDirs).toEqual([`/var/lib/${values('StateDirectory')[0]}`])
  expect(config.voters).toHaveLength(3)
})

describe('under a real systemd instance', () => {
  /** Converts the example config into a config for a single-node cluster. */
  const alone = (properties: string): string =>
    properties
      .replace(/^controller\.quorum\.voters=.*$/m, 'controller.quorum.voters=1@127.0.0.1:19092')
      .replace('gregor-1.example', '127.0.0.1')
      .replaceAll(/^(.*(?:replication\.factor|min\.isr|min\.insync\.replicas))=\d$/gm, '$1=1')

  let systemd: Systemd | undefined
  beforeAll(async () => {
    if (!systemdPossible('gregor.service was not started')) return
    // The clone takes the place of /opt/gregor, so the installation's Node is next to the unit.
    await writeFile(join(directory, 'gregor.service'), unit.replace('PATH=/opt/gregor/bin:', 'PATH=/mnt/units:'))
    await copyFile(brokerNode, join(directory, 'node'))
    await chmod(directory, 0o755)
    await writeFile(
      join(directory, 'server.properties'),
      alone(await readFile(join(deploy, 'server.properties'), 'utf8'))
    )
    systemd = await startSystemd(directory)
  }, 60_000)
  afterAll(() => systemd?.stop())

  const show = async (property: string): Promise<string> =>
    (await systemd!.run('systemctl', 'show', '--property', property, '--value', 'gregor')).stdout.trim()

  test('`systemctl start` returns once the broker serves clients, and `systemctl stop` shuts it down cleanly', async () => {
    if (systemd === undefined) return
    expect(await systemd.run('systemctl', 'start', 'gregor')).toEqual({ code: 0, stdout: '', stderr: '' })
    const asked = await systemd.run('curl', '--silent', 'http://127.0.0.1:9644/readyz')
    expect(asked.stdout).toBe('ready\n')
    expect((await systemd.run('readlink', `/proc/${await show('MainPID')}/exe`)).stdout).toBe('/mnt/units/node\n')
    expect(await systemd.run('systemctl', 'stop', 'gregor')).toMatchObject({ code: 0 })
    expect([await show('ActiveState'), await show('Result')]).toEqual(['inactive', 'success'])
  }, 60_000)

  test('a killed broker is restarted', async () => {
    if (systemd === undefined) return
    expect(await systemd.run('systemctl', 'start', 'gregor')).toMatchObject({ code: 0 })
    const first = await show('MainPID')
    await systemd.run('systemctl', 'kill', '--kill-whom=main', '--signal=KILL', 'gregor')
    await until('it is back', async () => (await show('ActiveState')) === 'active' && (await show('MainPID')) !== first)
    await systemd.run('systemctl', 'stop', 'gregor')
  }, 60_000)

  test('several brokers start and stop as one service, and a reload restarts them one at a time', async () => {
    if (systemd === undefined) return
    const file = '/etc/gregor/server.properties'
    await systemd.run('sed', '-i', '$ a gregor.processes=2', file)
    expect(await systemd.run('systemctl', 'start', 'gregor')).toEqual({ code: 0, stdout: '', stderr: '' })
    const asked = await systemd.run('curl', '--silent', 'http://127.0.0.1:9644/readyz?node=2')
    expect(asked.stdout).toBe('ready\n')
    const first = await show('MainPID')
    expect(await systemd.run('systemctl', 'reload', 'gregor')).toMatchObject({ code: 0 })
    await until('both have restarted', async () => {
      const { stdout } = await systemd!.run('journalctl', '--unit', 'gregor', '--lines', '20')
      return stdout.includes('all brokers have restarted')
    })
    expect(await show('MainPID')).toBe(first)
    await systemd.run('systemctl', 'stop', 'gregor')
    expect([await show('ActiveState'), await show('Result')]).toEqual(['inactive', 'success'])
    await systemd.run('sed', '-i', '/^gregor.processes/d', file)
  }, 60_000)

  test('if the broker exits during startup, `systemctl start` fails immediately and systemd restarts the broker', async () => {
    if (systemd === undefined) return
    await systemd.run('sed', '-i', 's/^node.id=1$/node.id=one/', '/etc/gregor/server.properties')
    const { code, stderr } = await systemd.run('systemctl', 'start', 'gregor')
    expect([code, stderr]).toEqual([1, expect.stringContaining('Job for gregor.service failed')])
    expect((await systemd.run('journalctl', '--unit', 'gregor', '--lines', '20')).stdout).toMatch(/node\.id.*one/)
    await systemd.run('sed', '-i', 's/^node.id=one$/node.id=1/', '/etc/gregor/server.properties')
    await until('it serves', async () => (await show('ActiveState')) === 'active')
  }, 60_000)
})
