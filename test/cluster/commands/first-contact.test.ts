// Starts real processes with common setup mistakes, and checks that the log explains each mistake in one sentence.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { type AddressInfo, type Server, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { type TestCluster, startTestCluster } from '../../support/brokers/cluster.ts'
import { loneNode, writeProperties } from '../../support/brokers/lone-node.ts'
import { freePorts } from '../../support/brokers/ports.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const bin = join(repository, 'node_modules/.bin/gregor')
/** Every node is a separate process, and the machine may be busy. */
jest.setTimeout(60_000)

let directory: string
const held: Server[] = []
const nodes: ChildProcess[] = []
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-first-'))
})
afterEach(async () => {
  for (const server of held.splice(0)) server.close()
  for (const node of nodes.splice(0)) {
    const ended = once(node, 'exit')
    node.kill('SIGKILL')
    await ended
  }
  await rm(directory, { recursive: true, force: true })
})

/** Starts a node that is expected to fail, and returns its last log message. The node must not print a stack trace. */
async function startFailure(settings: Readonly<Record<string, string>>): Promise<string> {
  const file = await writeProperties(directory, settings)
  const { code, stdout } = await run(bin, ['server', file], { timeoutMs: 30_000 })
  expect(code).toBe(1)
  expect(stdout).not.toContain('"stack"')
  const lines = stdout.trimEnd().split('\n')
  const errors = lines
    .map((line) => JSON.parse(line) as { level: number; msg: string })
    .filter(({ level }) => level >= 50)
  expect(errors).toHaveLength(1)
  return errors[0]!.msg
}

/** Starts a node and returns its log lines so far. */
async function startNode(settings: Readonly<Record<string, string>>): Promise<string[]> {
  const file = await writeProperties(directory, settings)
  const node = spawn(bin, ['server', file], { stdio: ['ignore', 'pipe', 'inherit'] })
  nodes.push(node)
  const lines: string[] = []
  node.stdout.setEncoding('utf8').on('data', (text: string) => void lines.push(...text.split('\n').filter(Boolean)))
  return lines
}

const logged = (lines: readonly string[], pattern: RegExp) =>
  until(`the log has ${pattern}`, () => lines.find((line) => pattern.test(line)))

async function takePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  held.push(server)
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

test('commands discover the admin port even if the config file does not give its number', async () => {
  const settings = await loneNode(directory)
  await startNode({ ...settings, 'admin.port': '0' })
  const bootstrap = /PLAINTEXT:\/\/([^,]*)/.exec(settings['listeners']!)![1]!
  const status = await until('`gregor link status` succeeds', async () => {
    const { code, stdout } = await run(bin, ['link', 'status', '--json', '--bootstrap', bootstrap])
    return code === 0 ? stdout : undefined
  })
  expect(JSON.parse(status)).toEqual({ links: [] })
})

describe('a node that cannot start gives the reason in one sentence', () => {
  test('listeners: the Kafka port is in use', async () => {
    const settings = await loneNode(directory)
    const port = await takePort()
    const listeners = settings['listeners']!.replace(/PLAINTEXT:\/\/[^,]*/, `PLAINTEXT://127.0.0.1:${port}`)
    const said = await startFailure({ ...settings, listeners })
    expect(said).toMatch(
      new RegExp(`on 127\\.0\\.0\\.1:${port} for Kafka clients: another process is using that port.*listeners`)
    )
  })

  test('controller.listener.names: the inter-node port is in use', async () => {
    const settings = await loneNode(directory)
    const port = await takePort()
    const said = await startFailure({
      ...settings,
      listeners: settings['listeners']!.replace(/CONTROLLER:\/\/.*/, `CONTROLLER://127.0.0.1:${port}`),
      'controller.quorum.voters': `1@127.0.0.1:${port}`
    })
    expect(said).toMatch(
      new RegExp(`127\\.0\\.0\\.1:${port}: another process is using that port.*controller\\.listener\\.names`)
    )
  })

  test('admin.port: the admin port is in use', async () => {
    const port = await takePort()
    const said = await startFailure({ ...(await loneNode(directory)), 'admin.port': String(port) })
    expect(said).toMatch(new RegExp(`${port}: another process is using that port.*admin\\.port`))
  })

  test('a listener uses an address that the host does not have', async () => {
    const settings = await loneNode(directory)
    const listeners = settings['listeners']!.replace(/PLAINTEXT:\/\/127\.0\.0\.1/, 'PLAINTEXT://192.0.2.1')
    expect(await startFailure({ ...settings, listeners })).toMatch(/192\.0\.2\.1.*this host does not have that address/)
  })

  test('a parent of log.dirs is a file', async () => {
    const file = join(directory, 'file')
    await writeFile(file, '')
    const said = await startFailure({ ...(await loneNode(directory)), 'log.dirs': join(file, 'data') })
    expect(said).toContain(`the log dir ${join(file, 'data')} is offline: a component of the path is not a directory`)
    expect(said).toContain('correct log.dirs')
  })

  test('log.dirs is a file', async () => {
    const file = join(directory, 'file')
    await writeFile(file, '')
    const said = await startFailure({ ...(await loneNode(directory)), 'log.dirs': file })
    expect(said).toContain('the path exists but is not a directory')
  })
})

describe('a node logs a warning if it is misconfigured but can still run', () => {
  test('the warning for an unknown key suggests the closest known key', async () => {
    const lines = await startNode({ ...(await loneNode(directory)), 'num.partition': '3' })
    await logged(lines, /server\.properties:8: unknown key num\.partition is ignored; did you mean num\.partitions\?/)
  })

  test('controller.quorum.voters: an unreachable voter is reported with its id, address and error', async () => {
    const settings = await loneNode(directory)
    const [port] = await freePorts(1)
    const voters = `${settings['controller.quorum.voters']},2@127.0.0.1:${port}`
    const lines = await startNode({ ...settings, 'controller.quorum.voters': voters })
    await logged(lines, new RegExp(`missing: 2@127\\.0\\.0\\.1:${port} \\(.*ECONNREFUSED`))
  })

  test('controller.quorum.bootstrap.servers: the node warns if none of the servers responds', async () => {
    const { 'controller.quorum.voters': _, ...settings } = await loneNode(directory)
    const [port] = await freePorts(1)
    const servers = `127.0.0.1:${port}`
    const lines = await startNode({
      ...settings,
      'process.roles': 'broker',
      'controller.quorum.bootstrap.servers': servers
    })
    await logged(lines, new RegExp(`^(?=.*waiting for the quorum).*bootstrapServers.*${servers}`))
    await logged(
      lines,
      new RegExp(`controller\\.quorum\\.bootstrap\\.servers to report a quorum; missing: ${servers} \\(.*ECONNREFUSED`)
    )
  })
})

describe('with a running broker', () => {
  let cluster: TestCluster
  let unreachable: number
  beforeAll(async () => {
    ;[unreachable] = (await freePorts(1)) as [number]
    const settings = { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${unreachable}` }
    cluster = await startTestCluster({ brokers: 1, settings })
  }, 90_000)
  afterAll(() => cluster?.dispose(), 60_000)

  const said = (pattern: RegExp) =>
    until(`the broker says ${pattern}`, () => cluster.output.find(({ line }) => pattern.test(line)))

  test('advertised.listeners: both the startup log and doctor report an unreachable address', async () => {
    await said(
      new RegExp(`PLAINTEXT://127\\.0\\.0\\.1:${unreachable}, but this broker cannot reach.*advertised\\.listeners`)
    )
    const { code, stdout } = await run(bin, ['doctor', '--bootstrap', cluster.bootstrap], { timeoutMs: 30_000 })
    expect(code).toBe(1)
    expect(stdout).toMatch(
      /PROBLEM .*broker 1 at .* cannot be reached from here.*\n +fix advertised\.listeners on broker 1/
    )
  })

  test('a Kafka client on the admin port is disconnected, and the log names the correct port', async () => {
    const { adminPort } = cluster.layout.brokers[0]!
    const { code } = await run(bin, ['brokers', '--bootstrap', `127.0.0.1:${adminPort}`], { timeoutMs: 30_000 })
    expect(code).toBe(1)
    await said(new RegExp(`Kafka client connected to the admin port ${adminPort}`))
  })

  test('a Kafka client on the inter-node port is disconnected, and the log names the correct port', async () => {
    const { rpcPort } = cluster.layout.brokers[0]!
    const { code } = await run(bin, ['brokers', '--bootstrap', `127.0.0.1:${rpcPort}`], { timeoutMs: 30_000 })
    expect(code).toBe(1)
    const { line } = await said(new RegExp(`Kafka client connected to port ${rpcPort}, which carries gRPC traffic`))
    expect(JSON.parse(line)).toMatchObject({
      client: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
      msg: expect.stringContaining(`clients must use PLAINTEXT://127.0.0.1:${unreachable}`)
    })
  })

  test('a browser that connects to the Kafka port is directed to the metrics URL', async () => {
    const { kafkaPort, adminPort } = cluster.layout.brokers[0]!
    const response = await fetch(`http://127.0.0.1:${kafkaPort}/`)
    expect(response.status).toBe(400)
    expect(await response.text()).toContain(`http://127.0.0.1:${adminPort}/metrics`)
  })

  test('a TLS client gets a TLS alert, and the log names the setting to change', async () => {
    const socket = connect(cluster.layout.brokers[0]!.kafkaPort, '127.0.0.1')
    socket.write(Buffer.from('16030100c8010000c403', 'hex'))
    const [response] = (await once(socket, 'data')) as [Buffer]
    expect(response.toString('hex')).toBe('15030300020228')
    await said(/TLS hello.*security\.protocol=PLAINTEXT/)
  })

  test("both nodes log an error if one of them mistakes the other's Kafka port for the quorum port", async () => {
    const { kafkaPort } = cluster.layout.brokers[0]!
    const voters = `1@127.0.0.1:${kafkaPort}`
    const settings = { ...(await loneNode(directory)), 'process.roles': 'broker', 'node.id': '2' }
    const lines = await startNode({ ...settings, 'controller.quorum.voters': voters })
    await logged(lines, new RegExp(`missing: 1@127\\.0\\.0\\.1:${kafkaPort} \\(`))
    await said(/HTTP\/2 preface.*controller\.quorum\.voters/)
  })

  test('a node whose directory belongs to another cluster logs why it cannot join', async () => {
    const alone = await loneNode(directory)
    const first = await startNode({
      ...alone,
      'node.id': '2',
      'controller.quorum.voters': alone['controller.quorum.voters']!.replace('1@', '2@')
    })
    await logged(first, /registered and serving clients/)
    const ended = once(nodes[0]!, 'exit')
    nodes.splice(0)[0]!.kill('SIGTERM')
    await ended
    const voters = `1@127.0.0.1:${cluster.layout.brokers[0]!.rpcPort}`
    const lines = await startNode({
      ...alone,
      'node.id': '2',
      'process.roles': 'broker',
      'controller.quorum.voters': voters
    })
    await logged(lines, /Does this directory belong to another cluster\?/)
  })
})
