// Tests the error messages and exit codes of the `gregor` command.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { type Server, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { portProblem } from '@gregor/server'
import { type TestCluster, startTestCluster } from '../../support/brokers/cluster.ts'
import { loneNode, writeProperties } from '../../support/brokers/lone-node.ts'
import { freePortRange, freePorts } from '../../support/brokers/ports.ts'
import { startProgram } from '../../support/program.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'
import { hasExited } from '../../support/clients/zombies.ts'

const program = join(repository, 'node_modules/.bin/gregor')
const gregor = (...args: string[]) => run(program, args, { timeoutMs: 20_000 })

let directory: string
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-command-'))
})
afterAll(() => rm(directory, { recursive: true, force: true }))

const propertiesFile = (settings: Readonly<Record<string, string>>) => writeProperties(directory, settings)
const combinedNode = () => loneNode(directory)

describe('gregor server', () => {
  test('an invalid value stops startup with an error that shows the file, line, key, value and allowed values', async () => {
    const file = await propertiesFile({ ...(await combinedNode()), 'num.partitions': 'three' })
    const { code, stderr } = await gregor('server', file)
    expect(code).toBe(1)
    expect(stderr).toContain(`${file}:8: num.partitions=three: expected a whole number from 1 to 2147483647`)
  })

  test('reports a missing config file', async () => {
    const { code, stderr } = await gregor('server', join(directory, 'none.properties'))
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: `${join(directory, 'none.properties')}: the file does not exist\n`
    })
  })
})

describe('while another broker is running', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await startTestCluster({ brokers: 1 })
  }, 60_000)
  afterAll(() => cluster?.dispose(), 60_000)

  test('a second process on the same directory exits with an error that names the owning process', async () => {
    const file = await propertiesFile({ ...(await combinedNode()), 'log.dirs': cluster.layout.brokers[0]!.dataFolder })
    const { code, stdout } = await gregor('server', file)
    expect(code).toBe(1)
    expect(stdout).toContain(String(cluster.process(1).pid))
    expect(cluster.process(1).running).toBe(true)
  })

  test('a directory that belongs to another node is rejected', async () => {
    await cluster.stop(20_000)
    const settings = await combinedNode()
    const file = await propertiesFile({
      ...settings,
      'node.id': '2',
      'controller.quorum.voters': settings['controller.quorum.voters']!.replace('1@', '2@'),
      'log.dirs': cluster.layout.brokers[0]!.dataFolder
    })
    const { code, stdout } = await gregor('server', file)
    expect(code).toBe(1)
    expect(stdout).toMatch(/belongs to node 1 .*but node\.id is 2/)
  })
})

describe('gregor dev', () => {
  const held: Server[] = []
  afterEach(() => {
    for (const server of held.splice(0)) server.close()
  })

  test('reports that the port is in use and explains how to choose another', async () => {
    const [port, rpc, admin] = await freePorts(3)
    const server = createServer()
    held.push(server)
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve))
    const ports = ['--port', String(port), '--rpc-port', String(rpc), '--admin-port', String(admin)]
    const { code, stdout } = await gregor('dev', '--brokers', '1', '--data', join(directory, 'dev'), ...ports)
    expect(code).toBe(1)
    expect(stdout).toContain(`Port ${port} of broker 1, for Kafka clients, is in use by another process.`)
    expect(stdout).toContain('GREGOR_PORT or --port')
  })

  test('stops the other brokers and exits if one broker cannot start', async () => {
    const data = join(directory, 'broken')
    await mkdir(join(data, 'broker-2'), { recursive: true })
    await writeFile(join(data, 'broker-2', 'log'), 'a file in place of the log directory')
    const ports = []
    for (const flag of ['--port', '--rpc-port', '--admin-port']) ports.push(flag, String(await freePortRange(3)))
    const { code, stdout } = await run(program, ['dev', '--data', data, ...ports], { timeoutMs: 100_000 })
    expect(stdout).toContain('The cluster did not start: broker 2 exited during startup.')
    expect(code).toBe(1)
    const pids = await Promise.all([1, 2, 3].map((id) => readFile(join(data, `broker-${id}`, 'pid'), 'utf8')))
    for (const pid of pids) expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH')
  }, 120_000)

  async function devArguments(brokers: number) {
    const data = await mkdtemp(join(directory, 'dev-'))
    const args = ['dev', '--brokers', String(brokers), '--data', data]
    for (const flag of ['--port', '--rpc-port', '--admin-port']) args.push(flag, String(await freePortRange(brokers)))
    const pidOf = async (id: number) => Number(await readFile(join(data, `broker-${id}`, 'pid'), 'utf8').catch(() => 0))
    return { args, pidOf }
  }

  test.each([
    ['it is killed', program, [], true],
    ['it is killed while the broker starts', program, [], false],
    ['npx is killed', 'npx', ['--no', '--prefix', repository, 'gregor'], true]
  ])(
    'stops the broker when %s',
    async (_, command, first, waits) => {
      const { args, pidOf } = await devArguments(1)
      const dev = startProgram(command, [...first, ...args])
      const isUp = () => dev.lines.some((line) => line.includes('Gregor is up'))
      await until('the broker runs', async () => (waits ? isUp() : (await pidOf(1)) > 0), 60_000).finally(() =>
        dev.signal('SIGKILL')
      )
      const pid = await pidOf(1)
      await until('the broker has exited', () => hasExited(pid), 40_000).catch(() => process.kill(pid))
      expect(await hasExited(pid)).toBe(true)
    },
    120_000
  )

  test('stops without a stack trace when its output is closed', async () => {
    const { args, pidOf } = await devArguments(1)
    const script = 'set -o pipefail; "$@" | head -n 1'
    const { code, stderr } = await run('bash', ['-c', script, 'bash', program, ...args], { timeoutMs: 100_000 })
    expect([code, stderr, await hasExited(await pidOf(1))]).toEqual([0, '', true])
  }, 120_000)

  test('a Ctrl-C that npm repeats stops three brokers without a complaint', async () => {
    const dev = startProgram(program, (await devArguments(3)).args)
    const hasPrinted = (text: string) => () => dev.lines.some((line) => line.includes(text))
    await until('the cluster is up', hasPrinted('Gregor is up'), 60_000).finally(() => dev.signal('SIGINT'))
    dev.signal('SIGINT')
    expect(await dev.ended).toBe(0)
    expect(dev.lines.filter((line) => line.includes('no controller responded'))).toEqual([])
  }, 120_000)

  test.each([
    ['its terminal is closed', ''],
    ['its terminal is closed while the output goes to a pipe', '| cat']
  ])(
    'stops the broker when %s',
    async (_, pipe) => {
      const data = await mkdtemp(join(directory, 'terminal-'))
      const [port, rpc, admin] = await freePorts(3)
      const command = `'${program}' dev --brokers 1 --data '${data}' --port ${port} --rpc-port ${rpc} --admin-port ${admin}`
      // `script` runs the command in a terminal, which closes when `script` is killed.
      const terminal = startProgram('script', ['--quiet', '--flush', '--command', `${command} ${pipe}`, '/dev/null'])
      try {
        await until('the cluster is up', () => terminal.lines.some((line) => line.includes('Gregor is up')), 60_000)
      } finally {
        await terminal.kill()
      }
      // The broker closes its port before its logs, so wait for the process to exit before the directory is removed.
      const pid = Number(await readFile(join(data, 'broker-1', 'pid'), 'utf8'))
      await until('the broker has exited', () => hasExited(pid), 40_000).catch((error: unknown) => {
        process.kill(pid)
        throw error
      })
      expect(await portProblem('127.0.0.1', port!)).toBeUndefined()
    },
    120_000
  )
})
