// Takes a view, a file source and two sinks through a promotion, a failover and the way back. The tests run in order,
// and each one continues from the state that the previous one left.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { JobStatus } from '@gregor/admin/jobs'
import type { LinkStatus } from '@gregor/admin/links'
import { ConnectClient } from '../connect/support/connect.ts'
import { closeReceivers, startReceiver } from '../connect/support/webhook-receiver.ts'
import { sql, trySql } from '../sql/support/sql.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { until } from '../support/until.ts'

const WAIT_MS = 60_000
const TEST_MS = 240_000
const VIEW = 'CREATE MATERIALIZED VIEW totals AS SELECT item, count(*) AS n FROM bids GROUP BY item'

let folder: string
let east: TestCluster
let west: TestCluster
const clusters: TestCluster[] = []

async function start(settings: Readonly<Record<string, string>> = {}): Promise<TestCluster> {
  const cluster = await startTestCluster({ brokers: 1, settings: { 'connect.file.roots': folder, ...settings } })
  clusters.push(cluster)
  return cluster
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'gregor-link-jobs-'))
  await mkdir(join(folder, 'in'))
  ;[east, west] = await Promise.all([start(), start()])
}, TEST_MS)
afterAll(async () => {
  closeReceivers()
  await Promise.all(clusters.map((cluster) => cluster.dispose()))
  await rm(folder, { recursive: true, force: true })
}, 60_000)

async function call<Result>(cluster: TestCluster, operation: string, input: object = {}, user?: string) {
  const { status, json, text } = await callOperation(cluster, operation, { ...input }, user ? { user } : {})
  if (status !== 200) throw new Error(`${status} ${text}`)
  return json as Result
}

const link = (cluster: TestCluster, kind: string, input: object = {}) =>
  call<{ topics: string[] }>(cluster, `link ${kind}`, { name: 'dr', ...input })
const statusOf = async (cluster: TestCluster) =>
  (await call<{ links: LinkStatus[] }>(cluster, 'link status', { name: 'dr' })).links[0]!
const differencesOf = async (cluster: TestCluster) =>
  (await statusOf(cluster)).differences.filter(({ code }) => code.startsWith('job-')).map(({ message }) => message)
const jobsOf = async (cluster: TestCluster) => (await call<{ jobs: JobStatus[] }>(cluster, 'jobs list')).jobs
const statesOf = async (cluster: TestCluster) =>
  Object.fromEntries((await jobsOf(cluster)).map(({ name, state }) => [name, state]))

async function eventually<Value>(read: () => Promise<Value>, wanted: unknown): Promise<void> {
  const isWanted = async () => {
    const value = await read()
    try {
      expect(value).toEqual(wanted)
      return true
    } catch {
      return false
    }
  }
  await until('the value is as wanted', isWanted, WAIT_MS).catch(async () => expect(await read()).toEqual(wanted))
}

async function caughtUp(cluster: TestCluster): Promise<void> {
  const sinceMs = performance.now()
  const isCurrent = (seconds: number | null) => (seconds ?? Infinity) * 1000 + 1500 < performance.now() - sinceMs
  await eventually(
    async () => {
      const { lag, recoveryPointSeconds, problems } = await statusOf(cluster)
      return { lag, problems, isCurrent: isCurrent(recoveryPointSeconds) }
    },
    { lag: 0, problems: [], isCurrent: true }
  )
}

let files = 0
const upload = (...items: string[]): Promise<void> =>
  writeFile(join(folder, 'in', `${++files}.jsonl`), items.map((item) => `${JSON.stringify({ item })}\n`).join(''))

const bid = async (cluster: TestCluster, ...items: string[]): Promise<void> => {
  for (const item of items) await new ConnectClient(cluster).write('bids', JSON.stringify({ item }))
}

async function totalsOf(cluster: TestCluster): Promise<Record<string, number>> {
  const rows = (await new ConnectClient(cluster).read('totals')).map(
    ({ value }) => value as { item: string; n: number } | null
  )
  return Object.fromEntries(rows.flatMap((row) => (row ? [[row.item, row.n]] : [])))
}

const archived = async (): Promise<string[]> =>
  (await readFile(join(folder, 'archive.txt'), 'utf8').catch(() => '')).match(/(?<="item":")\w+/g) ?? []

const fileSink = (topics: string, file: string) => ({
  'connector.class': 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
  'local.shared': 'true',
  topics,
  file: join(folder, file)
})

const all = (state: string) => ({ archive: state, idle: 'paused', import: state, totals: state })

test(
  'jobs arrive paused, say why, and cannot be changed',
  async () => {
    const connect = new ConnectClient(east)
    await connect.createTopic('bids')
    await upload('lamp', 'lamp', 'lamp')
    await connect.create('import', {
      'connector.class': 'file-source',
      topic: 'bids',
      format: 'jsonl',
      directory: join(folder, 'in'),
      'local.shared': 'true',
      'after.read': 'leave',
      'poll.interval.ms': '200',
      'file.quiet.ms': '0'
    })
    await connect.untilRecords('bids', 3)
    await sql(east, VIEW)
    await connect.create('archive', fileSink('bids', 'archive.txt'))
    await eventually(() => totalsOf(east), { lamp: 3 })
    await link(west, 'create', { bootstrap: [east.bootstrap] })
    await connect.ok('POST /connectors', {
      name: 'idle',
      config: fileSink('bids', 'idle.txt'),
      initial_state: 'PAUSED'
    })

    await eventually(() => statesOf(west), all('paused'))
    const reason = expect.stringContaining('is a copy that link dr keeps up to date')
    expect((await new ConnectClient(west).status('import')).gregor.details['paused']).toEqual(reason)
    expect((await sql(west, 'SHOW QUERIES')).rows[0]).toContainEqual(reason)
    expect((await sql(west, 'SELECT * FROM totals')).text).not.toContain('out of date')
    for (const change of ['resume', 'restart', 'delete'])
      await expect(call(west, `jobs ${change}`, { job: 'totals' })).rejects.toThrow(/409.*is a copy that link dr/)
    await eventually(() => differencesOf(west), [])
  },
  TEST_MS
)

test(
  'changes and deletions follow, and a job of this cluster is never overwritten',
  async () => {
    const [source, standby] = [new ConnectClient(east), new ConnectClient(west)]
    await source.ok('PATCH /connectors/idle/config', { file: join(folder, 'moved.txt') })
    await eventually(
      async () => (await standby.ok<{ file: string }>('GET /connectors/idle/config')).file,
      join(folder, 'moved.txt')
    )
    await standby.create('audit', fileSink('bids', 'west.txt'))
    await source.create('audit', fileSink('bids', 'east.txt'))
    await eventually(() => differencesOf(west), [expect.stringContaining('has its own job with that name')])
    await expect(link(west, 'promote')).rejects.toThrow('job-not-copied')
    expect(await standby.ok('GET /connectors/audit/config')).toMatchObject({ file: join(folder, 'west.txt') })

    await standby.ok('PUT /connectors/audit/stop')
    await standby.ok('PATCH /connectors/audit/offsets', {
      offsets: [{ partition: { kafka_topic: 'bids', kafka_partition: 0 }, offset: { kafka_offset: 1 } }]
    })
    await source.ok('PUT /connectors/audit/stop')
    await source.ok('PATCH /connectors/audit/offsets', {
      offsets: [{ partition: { kafka_topic: 'bids', kafka_partition: 0 }, offset: { kafka_offset: 2 } }]
    })
    await caughtUp(west)
    expect(await standby.ok('GET /connectors/audit/offsets')).toMatchObject({
      offsets: [{ offset: { kafka_offset: 1 } }]
    })

    await standby.ok('DELETE /connectors/audit')
    await eventually(() => statesOf(west), { ...all('paused'), audit: 'stopped' })
    await source.ok('DELETE /connectors/audit')
    await eventually(() => statesOf(west), all('paused'))
    await eventually(async () => (await statusOf(west)).mirrors.filter(({ topic }) => topic.includes('audit')), [])
  },
  TEST_MS
)

test(
  'a promotion that fails resumes the jobs at the source',
  async () => {
    const connect = new ConnectClient(east)
    await connect.createTopic('busy')
    const stop = new AbortController()
    const writing = (async () => {
      while (!stop.signal.aborted) await connect.write('busy', 'x')
    })()
    await expect(link(west, 'promote'))
      .rejects.toThrow('source-still-written')
      .finally(() => stop.abort())
    await writing
    await eventually(() => statesOf(east), all('running'))
    expect(await statesOf(west)).toEqual(all('paused'))
  },
  TEST_MS
)

test(
  'a promotion moves the jobs, which repeat and skip nothing',
  async () => {
    await upload('vase')
    await eventually(archived, ['lamp', 'lamp', 'lamp', 'vase'])
    await link(west, 'promote', { dryRun: true })
    expect(await statesOf(east)).toEqual(all('running'))
    await link(west, 'promote')
    expect(await statesOf(east)).toEqual(all('paused'))
    await upload('lamp')
    await eventually(() => totalsOf(west), { lamp: 4, vase: 1 })
    await eventually(archived, ['lamp', 'lamp', 'lamp', 'vase', 'lamp'])
    await eventually(() => statesOf(west), all('running'))
    await link(east, 'reverse', { bootstrap: [west.bootstrap] })
    await caughtUp(east)
    await eventually(() => statesOf(east), all('paused'))
  },
  TEST_MS
)

test(
  'after a failover, the jobs continue from the copy, and the way back drops what was lost',
  async () => {
    await link(east, 'pause')
    await bid(west, 'lamp', 'lamp')
    await eventually(() => totalsOf(west), { lamp: 6, vase: 1 })
    await eventually(async () => (await archived()).length, 7)
    // A query writes its cache when it stops. This one then has the lost bids.
    await call(west, 'jobs restart', { job: 'totals' })
    await link(east, 'failover', { confirmed: true })
    await bid(east, 'rug', 'rug', 'rug', 'vase')
    await eventually(() => totalsOf(east), { lamp: 4, vase: 2, rug: 3 })
    await eventually(async () => (await archived()).slice(7), ['rug', 'rug', 'rug', 'vase'])

    await link(west, 'reverse')
    await eventually(() => statesOf(west), all('paused'))
    await caughtUp(west)
    await link(west, 'promote')
    await upload('lamp')
    await eventually(() => totalsOf(west), { lamp: 5, vase: 2, rug: 3 })
    await eventually(async () => (await archived()).slice(7), ['rug', 'rug', 'rug', 'vase', 'lamp'])
    expect(await new ConnectClient(west).read('bids')).toHaveLength(10)
  },
  TEST_MS
)

test(
  'a job changes sides with its own topics, and leaves the others alone',
  async () => {
    await link(east, 'reverse')
    await caughtUp(east)
    const { topics } = await link(east, 'promote', { topics: ['totals'] })
    expect(topics).toEqual([expect.stringMatching(/^__job\.totals\./), 'totals', 'totals.rejected'])
    await bid(west, 'rug')
    await eventually(() => totalsOf(east), { lamp: 5, vase: 2, rug: 4 })
    expect(await statesOf(west)).toEqual({ ...all('running'), totals: 'paused' })
    await eventually(() => statesOf(east), { ...all('paused'), totals: 'running' })
    expect((await link(west, 'reverse', { topics: ['totals'] })).topics).toEqual(topics)
    await eventually(() => totalsOf(west), { lamp: 5, vase: 2, rug: 4 })
    expect((await trySql(west, 'DROP MATERIALIZED VIEW totals')).text).toContain('is a copy that link dr')
  },
  TEST_MS
)

test(
  'a connector whose secret was withheld stays paused until it is set here',
  async () => {
    const received: (string | undefined)[] = []
    const url = new URL(await startReceiver((_, { authorization }) => (received.push(authorization), [200]))).origin
    const [source, standby] = [new ConnectClient(west), new ConnectClient(east)]
    await source.createTopic('events')
    const config = { 'connector.class': 'webhook-sink', topics: 'events', 'webhook.url': url }
    await source.create('hook', { ...config, 'webhook.authorization': 'Bearer first-secret' })
    await eventually(() => differencesOf(east), [expect.stringContaining('is copied without webhook.authorization')])
    await standby.ok('PATCH /connectors/hook/config', { 'webhook.authorization': 'Bearer second-secret' })
    await source.ok('PATCH /connectors/hook/config', { 'tasks.max': '1' })
    await eventually(() => standby.ok('GET /connectors/hook/config'), expect.objectContaining({ 'tasks.max': '1' }))
    await eventually(() => differencesOf(east), [])
    await link(east, 'promote', { topics: ['events'] })
    await standby.write('events', '{}')
    await eventually(async () => received, ['Bearer second-secret'])
  },
  TEST_MS
)

test(
  'a view whose output has changed sides without its state is repaired, and such a stream stops',
  async () => {
    await Promise.all(clusters.splice(0).map((cluster) => cluster.dispose()))
    ;[east, west] = await Promise.all([start(), start()])
    const stream = "STREAM lamps AS SELECT item FROM bids WHERE item = 'lamp'"
    await new ConnectClient(east).createTopic('bids')
    await bid(east, 'lamp')
    await sql(east, VIEW)
    await sql(east, `CREATE ${stream}`)
    await eventually(() => totalsOf(east), { lamp: 1 })
    await link(west, 'create', { bootstrap: [east.bootstrap], excludedTopics: ['*.rejected'] })
    await caughtUp(west)
    expect((await differencesOf(west)).join()).toContain('because the link does not copy totals.rejected')
    await link(west, 'pause', { topics: ['totals', 'lamps'] })
    await bid(east, 'lamp')
    await eventually(() => totalsOf(east), { lamp: 2 })
    await new ConnectClient(west).untilRecords('bids', 2)
    await link(west, 'failover', { confirmed: true })
    await link(east, 'reverse', { bootstrap: [west.bootstrap] })
    await eventually(() => totalsOf(east), { lamp: 1 })
    await link(east, 'promote')
    await eventually(() => totalsOf(east), { lamp: 2 })
    await eventually(async () => (await jobsOf(east))[0]!.error, expect.stringContaining('It may lack results'))
    await sql(east, `CREATE OR REPLACE ${stream}`)
    await eventually(() => statesOf(east), { lamps: 'running', totals: 'running' })
  },
  TEST_MS
)

test(
  'with ACLs, jobs and their secrets are copied only for a user with Alter on the cluster',
  async () => {
    await Promise.all(clusters.splice(0).map((cluster) => cluster.dispose()))
    const file = join(folder, 'link.properties')
    await writeFile(
      file,
      'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=link\nsasl.password=secret\n'
    )
    const users = settingsFor([{ name: 'link', permissions: [] }])
    ;[east, west] = await Promise.all([start(users), start({ 'gregor.link.clients': `east=${file}` })])
    const grant = (...rules: (readonly [string, string])[]) => {
      const name = (resource: string) => (resource === 'cluster' ? 'kafka-cluster' : '*')
      const acls = rules.map(([operation, resource]) => ({
        principal: 'User:link',
        operation,
        resource,
        name: name(resource)
      }))
      return call(east, 'acls add', { acls }, 'admin:secret')
    }
    await grant(['Read', 'topic'], ['DescribeConfigs', 'topic'], ['Describe', 'group'])
    const received: (string | undefined)[] = []
    const url = new URL(await startReceiver((_, { authorization }) => (received.push(authorization), [200]))).origin
    const source = new ConnectClient(east, { user: 'admin' })
    await source.createTopic('events')
    const config = { 'connector.class': 'webhook-sink', topics: 'events', 'webhook.url': url }
    await source.create('hook', { ...config, 'webhook.authorization': 'Bearer first-secret' })
    await link(west, 'create', { bootstrap: [east.bootstrap], client: 'east', copiesAcls: false })
    await eventually(() => differencesOf(west), [expect.stringContaining("the link's user may not see them")])
    await grant(['Describe', 'cluster'])
    await eventually(() => differencesOf(west), [expect.stringContaining("the link's user may not read its state")])
    expect(await jobsOf(west)).toEqual([])

    await grant(['Alter', 'cluster'])
    await eventually(() => differencesOf(west), [])
    expect(await jobsOf(west)).toMatchObject([{ name: 'hook', owner: 'User:admin', state: 'paused' }])
    await link(west, 'promote', { accept: ['all'] })
    await new ConnectClient(west).write('events', '{}')
    await eventually(async () => received, ['Bearer first-secret'])
  },
  TEST_MS
)
