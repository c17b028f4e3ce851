// Tests a single `gregor server` command that runs several brokers. Clients keep writing during the tests.
import { mkdtemp, rm } from 'node:fs/promises'
import { Agent } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { http } from '../../support/clients/http.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { type Load, startLoad } from '../../support/clients/load.ts'
import { writeProperties } from '../../support/brokers/lone-node.ts'
import { freePortsOfHost } from '../../support/brokers/ports.ts'
import { type Program, startProgram } from '../../support/program.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const gregor = join(repository, 'node_modules/.bin/gregor')
const topic = 'orders'
const count = 3

let directory: string
let file: string
let adminPort: number
let host: Program
let load: Load
let bootstrap: string

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-host-'))
  const kafkaPort = await freePortsOfHost(count)
  const rpcPort = await freePortsOfHost(count)
  adminPort = await freePortsOfHost(1)
  file = await writeProperties(directory, {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.voters': `1@127.0.0.1:${rpcPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${kafkaPort},CONTROLLER://127.0.0.1:${rpcPort}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': join(directory, 'data'),
    'admin.port': String(adminPort),
    'gregor.processes': String(count),
    'default.replication.factor': '3',
    'min.insync.replicas': '2'
  })
  host = startProgram(gregor, ['server', file])
  await until('all brokers serve', async () => (await get('/readyz')).ok)
  const brokers = Array.from({ length: count }, (_, index) => ({ id: index + 1, kafkaPort: kafkaPort + index }))
  bootstrap = brokers.map((broker) => `127.0.0.1:${broker.kafkaPort}`).join(',')
  const kafka = kafkaClient(bootstrap)
  await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic, numPartitions: 6, replicationFactor: 3 }] }))
  load = startLoad(kafka, { brokers }, topic)
}, 90_000)
afterAll(async () => {
  await load?.stop()
  await host?.kill()
  await rm(directory, { recursive: true, force: true })
}, 60_000)

async function get(path: string): Promise<{ readonly ok: boolean; readonly text: string }> {
  const none = { ok: false, text: 'no response' }
  const response = await fetch(`http://127.0.0.1:${adminPort}${path}`).catch(() => undefined)
  return response === undefined ? none : { ok: response.ok, text: await response.text() }
}

/** Returns the start time of each process, keyed by broker id. */
async function starts(): Promise<Record<string, string>> {
  const { text } = await get('/metrics')
  return Object.fromEntries(
    [...text.matchAll(/^process_start_time_seconds\{node="(\d+)"\} (.*)$/gm)].map(([, node, at]) => [node, at])
  )
}

const pidOf = async (id: number): Promise<number> =>
  Number((await run('pgrep', ['-f', '--', `${file} --of-host ${id}`])).stdout)

test('once a client produces over a connection, the connection is handed over to one broker, but the client can still use it to fetch the metrics of all brokers', async () => {
  await withAdmin(kafkaClient(bootstrap), (admin) => admin.createTopics({ topics: [{ topic: 'large' }] }))
  const agent = new Agent({ keepAlive: true, maxSockets: 1 })
  const url = `http://127.0.0.1:${adminPort}`
  expect(await http(`${url}/v1/topics/large`, { json: 'a'.repeat(500_000), agent })).toMatchObject({ status: 200 })
  expect((await http(`${url}/metrics`, { agent })).text).toContain(`process_start_time_seconds{node="${count}"}`)
  agent.destroy()
})

test('all brokers share one log output and one metrics page that Prometheus can parse', async () => {
  const nodes = (lines: readonly string[]): number[] =>
    lines.flatMap((line) => (line.includes('serving clients') ? [(JSON.parse(line) as { node: number }).node] : []))
  expect(nodes(host.lines).toSorted((a, b) => a - b)).toEqual([1, 2, 3])
  const { text } = await get('/metrics')
  const heads = [...text.matchAll(/^# TYPE (\S+) /gm)].map(([, name]) => name)
  expect(heads.length).toBeGreaterThan(100)
  expect(new Set(heads).size).toBe(heads.length)
  expect(Object.keys(await starts())).toEqual(['1', '2', '3'])
  const doctor = await run(gregor, ['doctor', '--bootstrap', bootstrap, '--json'])
  const { checks } = JSON.parse(doctor.stdout) as { checks: { name: string; findings: unknown[] }[] }
  expect(
    checks.filter(({ name }) => ['brokers', 'clocks', 'readiness'].includes(name)).map((each) => each.findings)
  ).toEqual([[], [], []])
})

test('a killed process is restarted without affecting the other processes', async () => {
  const before = await starts()
  process.kill(await pidOf(2), 'SIGKILL')
  await until('it serves again', async () => {
    const now = await starts()
    return (await get('/readyz')).ok && now['2'] !== undefined && now['2'] !== before['2']
  })
  expect(await starts()).toMatchObject({ 1: before['1'], 3: before['3'] })
  await until('its replicas are in sync', async () => (await get('/in-sync')).ok)
})

test('SIGHUP restarts all processes without failing any acks=all write', async () => {
  const before = await starts()
  const failures = load.failures.length
  host.signal('SIGHUP')
  await until(
    'all have restarted',
    () => host.lines.some((line) => line.includes('all brokers have restarted')),
    60_000
  )
  const now = await starts()
  expect(Object.keys(now).filter((id) => now[id] !== before[id])).toEqual(['1', '2', '3'])
  const acknowledged = load.acknowledged.size
  await until('writes continue', () => load.acknowledged.size > acknowledged)
  expect(load.failures.slice(failures)).toEqual([])
  await withAdmin(kafkaClient(bootstrap), async (admin) => {
    expect((await inSyncReplicas(admin, topic)).every((isr) => isr.length === 3)).toBe(true)
  })
})

test('SIGHUP changes nothing if the config file is invalid', async () => {
  const before = await starts()
  await writeProperties(directory, { 'node.id': 'one' })
  host.signal('SIGHUP')
  await until('it is refused', () => host.lines.some((line) => /no broker is restarted.*node\.id=one/.test(line)))
  expect(await starts()).toEqual(before)
})

test('SIGTERM stops all processes with exit code 0 and loses no acknowledged record', async () => {
  await load.stopWriting()
  await until('all that was acknowledged is read', () => load.consumed.size >= load.acknowledged.size)
  await load.stop()
  host.signal('SIGTERM')
  expect(await host.ended).toBe(0)
  expect(await pidOf(1)).toBe(0)
})
