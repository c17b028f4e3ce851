import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ConnectorStatus, Validation } from '@gregor/admin/connect'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until, WAIT_MS } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, type HttpReply } from '../support/clients/http.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { ConnectClient } from './support/connect.ts'
import { type KafkaConnect, startKafkaConnect } from './support/kafka-connect.ts'

const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'

let directory: string
let cluster: TestCluster
let kafkaConnect: KafkaConnect | undefined
let gregorUrl: string

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-connect-api-'))
  const [port] = await freePorts(1)
  gregorUrl = `http://127.0.0.1:${port}`
  cluster = await startTestCluster({
    brokers: 1,
    settings: { 'connect.port': String(port), 'connect.file.roots': directory }
  })
  kafkaConnect = await startKafkaConnect(cluster.bootstrap, { settings: { 'offset.flush.interval.ms': '200' } })
})

afterAll(async () => {
  await kafkaConnect?.dispose()
  await cluster.dispose()
  await rm(directory, { recursive: true, force: true })
})

/** These fields differ between any two installations, or are Gregor's additions. */
const ownFields = new Set(['version', 'commit', 'worker_id', 'message'])

function comparable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(comparable)
  if (typeof value !== 'object' || value === null) return value
  const fields = Object.entries(value).filter(([name]) => name !== 'gregor')
  return Object.fromEntries(
    fields.map(([name, field]) => [name, ownFields.has(name) ? typeof field : comparable(field)])
  )
}

const fieldsOf = (value: object): string[] => Object.keys(comparable(value) as object).sort()

/**
 * Sends requests that take a connector through its whole lifecycle, and returns the responses. Each side has its own
 * topic and files.
 */
async function transcript(url: string, side: string): Promise<unknown[]> {
  const seen: unknown[] = []
  const send = async (line: string, body?: unknown) => {
    const [method, path] = line.replaceAll('SIDE', side).split(' ') as [string, string]
    const json: unknown = body === undefined ? undefined : JSON.parse(JSON.stringify(body).replaceAll('SIDE', side))
    const reply = await http(url + path, { method, json })
    return { ...reply, json: reply.json && (JSON.parse(reply.text.replaceAll(side, 'SIDE')) as unknown) }
  }
  const see = async (line: string, body?: unknown, view: (json: never) => unknown = comparable): Promise<void> => {
    const { status, json, headers } = await send(line, body)
    seen.push({ line, status, body: view(json as never), hasLocation: 'location' in headers })
  }
  const waitFor = (line: string, isReached: (reply: HttpReply) => boolean) =>
    until(line, async () => isReached(await send(line))).catch(async (cause: unknown) => {
      const states = [await send(line), await send('GET /connectors?expand=status')].map(({ text }) => text)
      throw new Error(`${side} did not reach its state: ${[line, ...states, JSON.stringify(seen.at(-1))].join('\n')}`, {
        cause
      })
    })
  const reach = (name: string, state: string, count = 1) =>
    waitFor(`GET /connectors/${name}/status`, ({ json }) => {
      const { connector, tasks } = json as Partial<ConnectorStatus>
      return tasks?.length === count && [connector!, ...tasks].every((one) => one.state === state)
    })
  const withoutTasks = (info: object): unknown => comparable({ ...info, tasks: undefined })

  await writeFile(join(directory, `${side}.in`), 'one\ntwo\n')
  // The sink reads a separate topic. In the source's topic, the offsets would differ, because only Gregor writes
  // transaction markers there.
  const client = new ConnectClient(cluster)
  await client.createTopic(`${side}-lines`)
  for (const line of ['one', 'two']) await client.write(`${side}-lines`, line)
  const source = {
    'connector.class': 'FileStreamSource',
    'tasks.max': 1,
    file: join(directory, 'SIDE.in'),
    topic: 'SIDE'
  }
  const sink = {
    'connector.class': 'FileStreamSink',
    'tasks.max': 2,
    file: join(directory, 'SIDE.out'),
    topics: 'SIDE-lines',
    'value.converter': STRING_CONVERTER
  }
  await see('GET /')
  await see('GET /connectors')
  for (const path of ['', '/config', '/status', '/tasks', '/topics', '/offsets', '/tasks/0/status'])
    await see(`GET /connectors/none${path}`)
  for (const action of ['pause', 'resume', 'stop', 'topics/reset']) await see(`PUT /connectors/none/${action}`)
  await see('POST /connectors/none/restart')
  await see('PATCH /connectors/none/config', { topic: 'a' })
  await see('DELETE /connectors/none')
  await see('POST /connectors', { name: 'a', config: {} })
  await see('POST /connectors', { name: 'a', config: { 'connector.class': 'NoSuchConnector' } })
  await see('POST /connectors', { name: 'a', config: { ...source, name: 'b' } })
  await see('POST /connectors', { name: 'a', config: { ...source, 'tasks.max': '0' } }, (error) => error)

  await see('GET /connector-plugins', undefined, (all: object[]) => fieldsOf(all[0]!))
  await see('GET /connector-plugins/FileStreamSource/config', undefined, (all: object[]) => fieldsOf(all[0]!))
  await see('GET /connector-plugins/NoSuchConnector/config')
  const errorsOf = ({ configs, ...rest }: Validation): unknown => [
    [rest, configs[0]!.definition!, configs[0]!.value].map(fieldsOf),
    [rest.name, rest.error_count],
    configs.flatMap(({ value }) => value.errors)
  ]
  await see('PUT /connector-plugins/FileStreamSink/config/validate', { ...sink, name: 'a', topics: '' }, errorsOf)
  await see('PUT /connector-plugins/FileStreamSink/config/validate', source)

  await see('POST /connectors', { name: 'SIDE-in', config: source }, withoutTasks)
  await reach('SIDE-in', 'RUNNING')
  await see('POST /connectors', { name: 'SIDE-in', config: source }, (error) => error)
  await waitFor('GET /connectors/SIDE-in/offsets', ({ text }) => text.includes('"position":8'))
  for (const path of ['', '/config', '/status', '/topics', '/offsets', '/tasks/0/status', '/tasks/1/status'])
    await see(`GET /connectors/SIDE-in${path}`)
  await see('GET /connectors/SIDE-in/tasks', undefined, (tasks: { id: object }[]) =>
    tasks.map((task) => [task.id, fieldsOf(task)])
  )
  await see('GET /connectors?expand=status&expand=info')
  await see('DELETE /connectors/SIDE-in/offsets')
  await see('POST /connectors/SIDE-in/restart?includeTasks=true&onlyFailed=true')
  await see('POST /connectors/SIDE-in/tasks/1/restart')
  await see('POST /connectors/SIDE-in/tasks/0/restart')
  await see('POST /connectors/SIDE-in/restart')
  await see('PUT /connectors/SIDE-in/pause')
  await reach('SIDE-in', 'PAUSED')
  await see('PUT /connectors/SIDE-in/topics/reset')
  await see('PUT /connectors/SIDE-in/stop')
  await reach('SIDE-in', 'STOPPED', 0)
  await see('PATCH /connectors/SIDE-in/config', { 'tasks.max': null, 'batch.size': '10' })
  await see('PATCH /connectors/SIDE-in/offsets', { offsets: [] })
  for (const [partition, offset] of [
    [{ filename: source.file }, { position: 'abc' }],
    [{ filename: source.file }, { position: -1 }],
    [{ filename: source.file }, { line: 1 }],
    [{ file: source.file }, { position: 4 }]
  ])
    await see('PATCH /connectors/SIDE-in/offsets', { offsets: [{ partition, offset }] })
  await see('PATCH /connectors/SIDE-in/offsets', {
    offsets: [{ partition: { filename: source.file }, offset: { position: 4 } }]
  })
  await see('DELETE /connectors/SIDE-in')
  await see('POST /connectors', { name: 'SIDE-in', config: source, initial_state: 'STOPPED' })
  await reach('SIDE-in', 'STOPPED', 0)
  await see('GET /connectors/SIDE-in/offsets')
  await see('DELETE /connectors/SIDE-in/offsets')
  // Right after a reset, Kafka Connect can still list the partition with a null offset. Gregor must be correct at once.
  if (url !== gregorUrl) await waitFor('GET /connectors/SIDE-in/offsets', ({ text }) => !text.includes('"offset":null'))
  await see('GET /connectors/SIDE-in/offsets')

  await see('PUT /connectors/SIDE-out/config', sink, withoutTasks)
  await reach('SIDE-out', 'RUNNING', 2)
  await waitFor('GET /connectors/SIDE-out/offsets', ({ text }) => text.includes('"kafka_offset":2'))
  await see('GET /connectors/SIDE-out/topics')
  await see('PUT /connectors/SIDE-out/stop')
  await reach('SIDE-out', 'STOPPED', 0)
  await see('PUT /connectors/SIDE-out/config', { ...sink, 'tasks.max': '1' })
  const partition = { kafka_topic: 'SIDE-lines', kafka_partition: 0 }
  for (const offset of [{ kafka_offset: 'x' }, { kafka_offset: 1 }, null]) {
    await see('PATCH /connectors/SIDE-out/offsets', { offsets: [{ partition, offset }] })
    await see('GET /connectors/SIDE-out/offsets')
  }
  await see('DELETE /connectors/SIDE-out/offsets')
  await see('PUT /connectors/SIDE-out/resume')
  for (const name of ['SIDE-in', 'SIDE-out']) await see(`DELETE /connectors/${name}`)
  return seen
}

test('responds to the same requests with the same statuses and fields as Kafka Connect', async () => {
  const [ours, theirs] = await Promise.all([transcript(gregorUrl, 'side1'), transcript(kafkaConnect!.url, 'side2')])
  expect(ours).toEqual(theirs)
})

test('responds to an unknown initial state with 400, where Kafka Connect responds with 500', async () => {
  const { status, text } = await http(`${gregorUrl}/connectors`, {
    json: { name: 'a', config: {}, initial_state: 'asleep' }
  })
  expect([status, text]).toEqual([400, expect.stringContaining('RUNNING, PAUSED or STOPPED')])
})

test('kafka-connect-py manages a connector through connect.port', async () => {
  const script = `
import json, sys
from kafka_connect import KafkaConnect
client = KafkaConnect(sys.argv[1])
config = {'name': 'py', 'connector.class': 'FileStreamSinkConnector', 'file': sys.argv[2], 'topics': 'py'}
seen = [client.validate_connector_config('FileStreamSinkConnector', config)['error_count']]
client.create_connector({'name': 'py', 'config': config, 'initial_state': 'PAUSED'})
seen += [list(client.list_connectors(expand='status', state='paused')), len(client.list_connector_tasks('py'))]
client.stop_connector('py')
seen.append(client.get_connector_status('py')['connector']['state'])
seen.append(client.update_connector('py', {**config, 'topics': 'other'})['config']['topics'])
client.delete_all_connectors(pattern='py')
print(json.dumps(seen + ['py' in client.list_connectors()]))`
  const python = join(repository, '.tmp/connect/venv/bin/python')
  const args = ['-c', script, gregorUrl, join(directory, 'py.out')]
  const { stdout, stderr } = await run(python, args, { timeoutMs: WAIT_MS })
  expect(stdout || stderr).toBe('[0, ["py"], 1, "STOPPED", "other", false]\n')
})
